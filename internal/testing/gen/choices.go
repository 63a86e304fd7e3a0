package gen

import "encoding/binary"

// dataLength is enough for the largest case.
const dataLength = 4096

// Bytes returns pseudorandom data for Make. The data of a failing seed can be added to a fuzz corpus.
func Bytes(seed uint64) []byte {
	data := make([]byte, 0, dataLength)
	for state := seed; len(data) < dataLength; {
		// This is SplitMix64, because math/rand/v2 has no generator with a single number as its seed.
		state += 0x9e3779b97f4a7c15
		z := state
		z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
		z = (z ^ z>>27) * 0x94d049bb133111eb
		data = binary.LittleEndian.AppendUint64(data, z^z>>31)
	}
	return data
}

// choices turns data into decisions. Each decision uses one byte. Without data, every decision is the simplest one, so
// that shorter data gives simpler cases.
type choices struct {
	data    []byte
	unusual int // percentage of unusual values
}

// below returns a number from 0 to n-1. The largest n is 256.
func (c *choices) below(n int) int {
	if len(c.data) == 0 {
		return 0
	}
	b := c.data[0]
	c.data = c.data[1:]
	return int(b) % n
}

func (c *choices) oneIn(n int) bool { return c.below(n) == n-1 }

func (c *choices) isUnusual() bool { return c.below(100) >= 100-c.unusual }

// pick returns one of the items. The first one is the simplest.
func pick[T any](c interface{ below(n int) int }, items ...T) T { return items[c.below(len(items))] }
