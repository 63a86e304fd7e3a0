package policy_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/rollout/policy"
)

func TestZoneInTheWrongPlace(t *testing.T) {
	for _, time := range []string{"21:30 JST", "21:30Z", "21:30+09:00", "21:30 -0500", "21:30:00Z", "21:30 (Asia/Tokyo)", "UTC 21:30", "9pm est"} {
		for _, field := range []string{"start", "end"} {
			_, err := policy.Parse([]byte("window:\n  " + field + ": " + time))
			assert.ErrorContains(t, err, "a time zone belongs in window.timeZone", time)
		}
	}
	for give, want := range map[string]string{
		"window: {days: Sat JST}":                        "a time zone belongs in window.timeZone",
		"window: 21:30-23:00 JST":                        "timeZone: Europe/Berlin",
		"window: {start: '21:30', tz: Asia/Tokyo}":       "timeZone",
		"window: {start: '21:30'}\ntimezone: Asia/Tokyo": "it belongs in window",
	} {
		_, err := policy.Parse([]byte(give))
		assert.ErrorContains(t, err, want, give)
	}
	for _, give := range []string{"start: '25:00'", "start: 9:30 PM", "end: 21h30", "end: noon", "days: Mon-Mon"} {
		_, err := policy.Parse([]byte("window: {" + give + "}"))
		require.Error(t, err, give)
		assert.NotContains(t, err.Error(), "zone", give)
	}
}
