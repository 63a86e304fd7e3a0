package yamltext

import (
	"bytes"
	"encoding/binary"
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

func fromUTF16(text []byte, order binary.ByteOrder) []byte {
	units := make([]uint16, len(text)/2)
	for i := range units {
		units[i] = order.Uint16(text[2*i:])
	}
	return []byte(string(utf16.Decode(units)))
}
