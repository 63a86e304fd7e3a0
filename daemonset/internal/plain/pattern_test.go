package plain_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
)

// patterns returns the patterns of a message on two nodes. "<a|b>" is a on the first node, and b on the second.
func patterns(message string, of func(message, node, pod string) string) (first, second string) {
	choice := regexp.MustCompile(`<([^|]*)\|([^>]*)>`)
	on := func(node string) string { return plain.Message(choice.ReplaceAllString(message, node)) }
	return of(on("$1"), "n1", "agent-a"), of(on("$2"), "n2", "agent-b")
}

func TestOneFaultHasOnePattern(t *testing.T) {
	for _, message := range []string{
		`pod=agent-<a|b>_demo(<0b9e4c1a|77aa01fe>-1111-4222-8333-444455556666) back-off <40s|5m0s>`,
		`claim "agent-<a|b>-data", secret "cert-<n1|n2>", pod kube-system/proxy-<n1|n2>, https://<n1|n2>.example.com:10250`,
		`pod web/front-<7d9f8b6c5-bq7xk|5c4d6f7b88-wxlff>`,
		`read udp 10.0.<0.1:1025|7.19:51234>->10.96.0.10:53: i/o timeout after <950ms|1.2s>, took <870µs|1.5ms>`,
		`dial tcp [fd00::<1|a:b>]:443 from <fd00::1|fd00:1:2::f> at <02:42:ac:11:00:02|12:34:56:78:90:12>`,
		`lookup ip-10-0-<1-2|33-44>.internal on i-<0a1b2c3d4e5f60718|0ffe2c3d4e5f60000> link veth<1a2b3c4d|99ffee00>`,
		`available: <1234Ki|2Mi>, <91|97.5>% used, <1 restart|14 restarts>, 0/<5|100> nodes`,
		`Error: <2025/12/31 23:10:00|2026/01/01 01:02:03> no config`,
		`<Sun May 31|Mon Jun  1> 23:10:00 UTC 2026 no config`,
		`handshake error from 10.0.0.1:<40001|51234>: EOF`,
		`failed to extract layer sha256:<0a1b2c3d4e5f|99887766aabb>`,
	} {
		first, second := patterns(message, plain.Variant)
		assert.Equal(t, first, second, message)
	}
}

// TestBareNumbersKeepTheShape has the messages for which status.Grouped must compare the nodes.
func TestBareNumbersKeepTheShape(t *testing.T) {
	for _, message := range []string{
		`<E0601 11:10:00.123456       1|E0531 09:01:59.000001    4711> main.go:17] no config`,
		`{"ts":<1780312200.5|1780312207.25>,"pid":<7|19>,"at":"2026-06-01T<11:10:00+02:00|12:00:01.5Z>"}`,
		`request id: <K7Q2ZP|9XWM41>, goroutine <1|88>, addr=0x<c000123456|c000abcdef>`,
		`container <0a1b2c3d4e5f|998877661122> failed with <3|12> retries`,
		strings.Repeat("no answer after <1|12345> attempts; ", 40),
		`link veth<1a2b3c4|9f8e7d6>`, `<0|500m> free`,
	} {
		first, second := patterns(message, func(message, node, pod string) string {
			shape, _ := plain.Pattern(message, node, pod)
			return shape
		})
		assert.Equal(t, first, second, message)
	}
}

func TestOtherFaultsHaveOtherPatterns(t *testing.T) {
	for _, message := range []string{
		"panic: <nil map|closed channel> " + strings.Repeat("in main ", 200), strings.Repeat("starting ... ", 200) + "no <key|route>",
		`exit code <1|2>`, `exit status <1|127>`, `exited with <1|2>`, `exit code <3221225477|3221225781>`, `signal <9|11>`, `[Errno <2|13>]`,
		`statuscode: <500|503>`, `{"code":<401|404>}`, `server returned <401|404>`, `HTTP/1.1 <401|404>`, `bad answer (<401|503>)`,
		`host port <7410|7411>/TCP`, `listen tcp :<40000|40001>: bind: address already in use`,
		`dial tcp 10.0.0.1:<443|5432>`, `dial tcp [fd00::1]:<443|5432>`, `dial tcp db:<50051|50052>: connect: connection refused`,
		`secret "tls-<1|2>" not found`, `secret "tls-<https|grpcs>" not found`, `configmap "rules-<20260101|20260202>" not found`,
		`couldn't find key a in Secret demo/tls-<https|grpcs>`,
		`image "example/agent:<1.2|1.3>"`, `image "example/agent:<0a1b2c3d|99ffee00>"`, `image "example/agent@sha256:<0a1b2c3d4e5f|99887766aabb>"`,
		`pod metrics/<gauge|meter>-bq7xk`, `Insufficient <cpu|memory>`, `no device eth<0|1>`, `driver version <535.1|550.2>`,
	} {
		first, second := patterns(message, plain.Variant)
		assert.NotEqual(t, first, second, message)
	}
}
