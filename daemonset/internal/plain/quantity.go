package plain

import (
	"bytes"
	"encoding/json"
	"errors"
	"reflect"
)

// CheckQuantities returns an error if decoding JSON into the pointer target could meet a quantity such as 1e-999999999. Parsing or comparing
// it takes many minutes, and API servers check neither annotations nor the data of revisions.
func CheckQuantities(data []byte, target any) error {
	var masked []byte
	start := 0
	for i, c := range data {
		if isWordByte(c) {
			continue
		}
		if i > start && isHuge(data[start:i]) {
			if masked == nil {
				masked = bytes.Clone(data)
			}
			masked[start] = 'x' // a text, such as a commit hash, stays valid, but a quantity does not
		}
		start = i + 1
	}
	if masked != nil && json.Unmarshal(masked, reflect.New(reflect.TypeOf(target).Elem()).Interface()) != nil {
		return errors.New("contains a number with more than 1000 digits, or with more than 3 in its exponent")
	}
	return nil
}

func isWordByte(c byte) bool {
	return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9' || c == '.' || c == '+' || c == '-'
}

func isHuge(word []byte) bool {
	if word[0] > '9' && word[0] != 'e' && word[0] != 'E' { // most words
		return false
	}
	const number = "+-.0123456789"
	suffix := bytes.TrimLeft(word, number)
	hasExponent := len(suffix) > 4 && (suffix[0] == 'e' || suffix[0] == 'E') && len(bytes.TrimLeft(suffix[1:], number)) == 0
	return len(word)-len(suffix) > 1000 || hasExponent && len(bytes.TrimLeft(suffix[1:], "+-")) > 3
}
