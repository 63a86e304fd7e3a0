package dump

import (
	"bytes"
	"reflect"
)

// WholeToJSON converts a document as a whole.
func WholeToJSON(text []byte) ([]byte, error) {
	converted, err := toJSON(text, 1)
	return converted.text, err
}

// ListToJSON converts a list item by item. ok is false if Read would convert it as a whole.
func ListToJSON(text []byte) (object []byte, ok bool) {
	parts := splitList(text)
	if len(parts.items) == 0 {
		return nil, false
	}
	frame, err := parts.frameToJSON()
	if err != nil {
		return nil, false
	}
	for _, item := range parts.items {
		object, err := WholeToJSON(item)
		if err == nil {
			object, err = unwrapItem(object)
		}
		if err != nil {
			return nil, false
		}
		frame = bytes.Replace(frame, []byte(`"`+placeholder+`"`), object, 1)
	}
	return frame, true
}

// Skipped returns the number of files that were not read, such as logs.
func (c *Cluster) Skipped() int { return c.skipped }

// The types of errors.
type (
	ObjectError = objectError
	Place       = position
)

func FieldsOf(t reflect.Type) map[string]reflect.Type { return fieldsOf(t) }

func IsMisspelled(name, known string) bool { return isMisspelled(name, known) }
