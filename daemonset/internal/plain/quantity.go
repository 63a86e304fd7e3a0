package plain

import (
	"bytes"
	"encoding/json"
	"errors"
	"reflect"
	"unicode"
)

// CheckQuantities returns an error if decoding JSON into the pointer target could meet a quantity such as 1e-999999999. Parsing or comparing
// it takes many minutes, and API servers check neither annotations nor the data of revisions.
func CheckQuantities(data []byte, target any) error {
	masked, found := bytes.Clone(data), false
	isSeparator := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '.' && r != '+' && r != '-'
	}
	for word := range bytes.FieldsFuncSeq(masked, isSeparator) {
		if isHuge(word) {
			word[0], found = 'x', true // a text, such as a commit hash, stays valid, but a quantity does not
		}
	}
	if found && json.Unmarshal(masked, reflect.New(reflect.TypeOf(target).Elem()).Interface()) != nil {
		return errors.New("contains a number with more than 1000 digits, or with more than 3 in its exponent")
	}
	return nil
}

func isHuge(word []byte) bool {
	const number = "+-.0123456789"
	suffix := bytes.TrimLeft(word, number)
	hasExponent := len(suffix) > 4 && (suffix[0] == 'e' || suffix[0] == 'E') && len(bytes.TrimLeft(suffix[1:], number)) == 0
	return len(word)-len(suffix) > 1000 || hasExponent && len(bytes.TrimLeft(suffix[1:], "+-")) > 3
}
