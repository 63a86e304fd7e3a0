package errorrates_test

import (
	"math/rand/v2"
	"time"
)

// profile contains the rates of noise. The zero value is a cluster in which only the release can fail.
//
// Only deaths and removals have a source, and all other numbers in this package are assumptions. Meta saw 2.3 and 6.5 failures in
// 1,000 node-days (arXiv 2410.21680). For spot removals, AWS quotes about 5% a month, and Azure gives 10% an hour as an example.
type profile struct {
	name string

	// Shares of the nodes.
	sick   float64 // the daemon fails in every version
	latent float64 // the running pod works, but no new pod does
	dead   float64 // unreachable since before the release

	// Events for each node and hour.
	removals, deaths, reboots, crashes, sickenings float64

	outages    float64 // of a zone, for each hour
	pullErrors float64 // share of the pods whose first pull fails
}

var (
	quiet = profile{name: "quiet"}
	calm  = profile{
		name: "calm", sick: 0.005, latent: 0.0005, dead: 0.002, outages: 0.002, pullErrors: 0.001,
		removals: 0.001, deaths: 0.0001, reboots: 0.0014, crashes: 0.001, sickenings: 0.00003,
	}
	spot = profile{
		name: "spot", sick: 0.01, latent: 0.001, dead: 0.005, outages: 0.02, pullErrors: 0.002,
		removals: 0.05, deaths: 0.00027, reboots: 0.006, crashes: 0.004, sickenings: 0.0001,
	}
)

// dice is a source of random numbers.
type dice struct{ *rand.Rand }

// dice returns a source that depends only on the seed and the name, so that all rules and releases meet the same noise.
func (t *trial) dice(name string) dice {
	var stream uint64
	for _, letter := range []byte(name) {
		stream = stream*131 + uint64(letter)
	}
	mixer := rand.NewPCG(t.seed, stream) // because the sources of similar seeds must not be alike
	return dice{rand.New(rand.NewPCG(mixer.Uint64(), mixer.Uint64()))}
}

func (d dice) chance(share float64) bool { return d.Float64() < share }

func (d dice) between(low, high time.Duration) time.Duration {
	return low + time.Duration(d.Int64N(int64(high-low)+1))
}

// startNoise breaks the nodes that are broken before the release, and starts the random events.
func (t *trial) startNoise() {
	for _, n := range t.nodes {
		n.drawDefects()
		if n.sick {
			n.showSickness()
		}
		if n.dice.chance(t.profile.dead) && n.loseContact() {
			n.saw("dead node")
		}
	}
	t.onNodes("removal", t.profile.removals, (*node).reclaim)
	t.onNodes("death", t.profile.deaths, (*node).die)
	t.onNodes("reboot", t.profile.reboots, (*node).reboot)
	t.onNodes("single crash", t.profile.crashes, (*node).crash)
	t.onNodes("sickening", t.profile.sickenings, (*node).sicken)
	t.repeat(t.dice("outage"), t.profile.outages, t.cutOffZone)
}

// onNodes repeats an event on random nodes. The event reports whether it has had an effect.
func (t *trial) onNodes(name string, perHour float64, event func(*node) bool) {
	t.repeat(t.dice(name), perHour*float64(t.size), func(d dice) {
		if n := t.nodes[d.IntN(t.size)]; event(n) {
			n.saw(name)
		}
	})
}

// repeat runs an event at the times of a Poisson process.
func (t *trial) repeat(d dice, perHour float64, event func(dice)) {
	next := t.now + step
	var schedule func()
	schedule = func() {
		if hours := d.ExpFloat64() / perHour; hours < longestTrial.Hours() {
			next += time.Duration(hours * float64(time.Hour))
			t.after(next-t.now, func() { event(d); schedule() })
		}
	}
	schedule()
}

// cutOffZone interrupts the network of a zone. Its containers continue to run.
func (t *trial) cutOffZone(d dice) {
	zone, length := d.IntN(zones), d.between(5*time.Minute, 40*time.Minute)
	t.noise["zone outage"]++
	t.logf("zone %d is cut off for %s", zone, length.Round(time.Second))
	for slot := zone; slot < t.size; slot += zones {
		n, back := t.nodes[slot], length+d.between(0, time.Minute)
		t.after(d.between(0, 20*time.Second), func() {
			if n.loseContact() {
				t.after(back, n.reconnect)
			}
		})
	}
}

// reclaim removes a spot node. In one case of ten, the Node object stays for several minutes.
func (n *node) reclaim() bool {
	stays := n.dice.between(40*time.Second, 3*time.Minute)
	if n.dice.chance(0.1) {
		stays = n.dice.between(6*time.Minute, 15*time.Minute)
	}
	return n.powerOff(stays, n.replace)
}

// die stops a node for ever. An autoscaler replaces half of such nodes.
func (n *node) die() bool {
	died := n.loseContact()
	if died && n.dice.chance(0.5) {
		n.after(n.dice.between(10*time.Minute, 20*time.Minute), n.replace)
	}
	return died
}

func (n *node) reboot() bool {
	return n.powerOff(n.dice.between(90*time.Second, 6*time.Minute), n.boot)
}

func (n *node) sicken() bool {
	if n.sick || n.state != up {
		return false
	}
	n.sick, n.full = true, false
	n.crash()
	return true
}
