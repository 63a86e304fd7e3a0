package yamltext

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"unicode/utf16"
)

// Normalize converts a file to UTF-8 with line feeds and without byte order marks, because Windows shells write UTF-16.
// It does not modify the file, but can return it.
func Normalize(file []byte) []byte {
	if text, ok := bytes.CutPrefix(file, []byte("\xff\xfe")); ok {
		file = fromUTF16(text, binary.LittleEndian)
	} else if text, ok := bytes.CutPrefix(file, []byte("\xfe\xff")); ok {
		file = fromUTF16(text, binary.BigEndian)
	}
	file = bytes.TrimPrefix(file, []byte("\ufeff"))
	// A mark at the start of a line comes from joining files.
	for _, lineBreak := range []string{"\r\n", "\r", "\n\ufeff"} {
		if bytes.Contains(file, []byte(lineBreak)) {
			file = bytes.ReplaceAll(file, []byte(lineBreak), []byte("\n"))
		}
	}
	return file
}

// jsonString matches a JSON string, and the colon after it.
var jsonString = regexp.MustCompile(`("(?:[^"\\\n]|\\.)*")(?:(\s*)(:))?`)

// FromJSON rewrites the forms of JSON that the YAML packages refuse, such as \/, surrogate pairs and tabs. All lines keep their
// numbers. A text that is valid YAML stays as it is.
func FromJSON(text []byte) []byte {
	if _, err := parse(text); err == nil {
		return text
	}
	if json.Valid(text) {
		text = bytes.ReplaceAll(text, []byte("\t"), []byte(" "))
	}
	return jsonString.ReplaceAllFunc(text, func(match []byte) []byte {
		var value string
		parts := jsonString.FindSubmatch(match)
		if json.Unmarshal(parts[1], &value) != nil {
			return match
		}
		return slices.Concat([]byte(strconv.Quote(value)), parts[3], parts[2])
	})
}

func fromUTF16(text []byte, order binary.ByteOrder) []byte {
	units := make([]uint16, len(text)/2)
	for i := range units {
		units[i] = order.Uint16(text[2*i:])
	}
	return []byte(string(utf16.Decode(units)))
}
