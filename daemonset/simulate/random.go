package simulate

import (
	"math/bits"
	"time"
)

// purpose is what a random number decides.
type purpose uint64

const (
	startTime purpose = iota + 1
	stopTime
	podFails
	nodeIsStuck
	nodeIsSlow
	nodeGoesDown
	nodeIsNotReady
	podCrashes
	crashTime
	podIsUnready
	unreadyStart
	nodeIsCopied
	joinTime
	nodeLeaves
	leaveTime
	pullTime
	pullFails
)

// random returns a random number for a purpose. It depends only on the arguments, so that a change on one node does not
// affect other nodes. The pod is its number among the new pods of the node.
func random(seed uint64, p purpose, node string, pod int) uint64 {
	const prime, offset = 0x100000001b3, 0xcbf29ce484222325 // FNV-1a
	hash := uint64(offset)
	for i := range len(node) {
		hash = (hash ^ uint64(node[i])) * prime
	}
	return mix(mix(seed) ^ mix(hash+uint64(p)) ^ mix(uint64(pod)<<8|uint64(p)))
}

// mix spreads every bit of its argument over the result, as in SplitMix64.
func mix(z uint64) uint64 {
	z += 0x9e3779b97f4a7c15
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

// happens returns true for the given share of all random numbers. It divides by a power of two, so that the result is the
// same on every platform.
func happens(rate float64, random uint64) bool { return float64(random>>11)/(1<<53) < rate }

// pick returns a duration in the range. All durations have the same probability.
func (d DurationRange) pick(random uint64) time.Duration {
	if d.Max <= d.Min {
		return d.Min
	}
	offset, _ := bits.Mul64(random, uint64(d.Max-d.Min)+1)
	return d.Min + time.Duration(offset)
}
