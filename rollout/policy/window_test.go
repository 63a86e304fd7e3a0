package policy_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func TestDuring(t *testing.T) {
	berlin := "Europe/Berlin" // its clocks changed on 29 March 2026 at 02:00, and on 25 October 2026 at 03:00
	night := policy.Window{Start: "22:00", End: "04:00"}
	early := policy.Window{Start: "02:00", End: "03:00", TimeZone: berlin}
	weekend := policy.Window{Days: []string{"Sat", "Sun"}, TimeZone: berlin}
	for _, tt := range []struct {
		name   string
		window policy.Window
		now    string
		open   bool
		until  string
	}{
		{"before", night, "2026-03-10T12:00:00Z", false, "2026-03-10T22:00:00Z"},
		{"when it opens", night, "2026-03-10T22:00:00Z", true, "2026-03-11T04:00:00Z"},
		{"after midnight", night, "2026-03-11T03:59:59Z", true, "2026-03-11T04:00:00Z"},
		{"when it closes", night, "2026-03-11T04:00:00Z", false, "2026-03-11T22:00:00Z"},
		{"night after a day that opens", policy.Window{Start: "22:00", End: "04:00", Days: []string{"Fri"}}, "2026-03-14T03:00:00Z", true, "2026-03-14T04:00:00Z"},
		{"night before a day that opens", policy.Window{Start: "22:00", End: "04:00", Days: []string{"Fri"}}, "2026-03-13T03:00:00Z", false, "2026-03-13T22:00:00Z"},
		{"only an end", policy.Window{End: "06:00"}, "2026-03-13T03:00:00Z", true, "2026-03-13T06:00:00Z"},
		{"only a start", policy.Window{Start: "18:00"}, "2026-03-13T19:00:00Z", true, "2026-03-14T00:00:00Z"},
		{"two whole days", weekend, "2026-03-14T12:00:00+01:00", true, "2026-03-16T00:00:00+01:00"},
		{"day of the time zone", weekend, "2026-03-13T23:30:00Z", true, "2026-03-16T00:00:00+01:00"},
		{"weekend of 47 hours", weekend, "2026-03-28T00:00:00+01:00", true, "2026-03-30T00:00:00+02:00"},
		{"hour that does not exist", early, "2026-03-28T12:00:00+01:00", false, "2026-03-30T02:00:00+02:00"},
		{"hour that exists twice", early, "2026-10-25T02:00:00+02:00", true, "2026-10-25T03:00:00+01:00"},
		{"week without the hour", policy.Window{Start: "02:00", End: "03:00", TimeZone: berlin, Days: []string{"Sun"}}, "2026-03-22T03:00:00+01:00", false, "2026-04-05T02:00:00+02:00"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			p, err := policy.During(tt.window)
			require.NoError(t, err)
			pace := p.Update(rollout.Progress{}, parseTime(t, tt.now))
			assert.WithinDuration(t, parseTime(t, tt.until), pace.Until, 0)
			pace.Until = time.Time{}
			if tt.open {
				assert.Equal(t, rollout.Pace{}, pace)
			} else {
				assert.Equal(t, rollout.Pace{Partition: rollout.AllNodes, Reason: policy.OutsideWindow}, pace)
			}
		})
	}
}

func TestDuringAlwaysOpen(t *testing.T) {
	p, err := policy.During(policy.Window{Days: []string{"Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"}})
	require.NoError(t, err)
	assert.Equal(t, rollout.Pace{}, p.Update(rollout.Progress{}, noon), "nothing changes at midnight")
}

// TestDuringEveryMinute compares windows with the clock of their time zone, minute by minute around each clock change.
func TestDuringEveryMinute(t *testing.T) {
	gen.SkipInSmallRun(t)
	for _, tt := range []struct{ zone, change string }{
		{"Europe/Berlin", "2026-03-29T01:00:00Z"},
		{"Europe/Berlin", "2026-10-25T01:00:00Z"},
		{"Australia/Lord_Howe", "2026-04-04T15:00:00Z"}, // half an hour
		{"Africa/Cairo", "2026-04-23T22:00:00Z"},        // at midnight, to the next day
		{"Africa/Cairo", "2026-10-29T21:00:00Z"},        // at midnight, back to the day before
		{"Pacific/Apia", "2011-12-30T10:00:00Z"},        // skips a Friday
	} {
		zone, err := time.LoadLocation(tt.zone)
		require.NoError(t, err)
		start := parseTime(t, tt.change).Add(-36 * time.Hour)
		for _, w := range []policy.Window{
			{Start: "01:45", End: "02:15"},
			{Start: "22:00", End: "00:30"},
			{Start: "00:30", End: "23:30"},
			{Days: []string{"Fri", "Sun"}},
			{Start: "23:15", End: "23:15", Days: []string{"Thu", "Sat"}},
		} {
			w.TimeZone = tt.zone
			p, err := policy.During(w)
			require.NoError(t, err)
			var until time.Time
			for now := start; now.Before(start.Add(72 * time.Hour)); now = now.Add(time.Minute) {
				pace := p.Update(rollout.Progress{}, now)
				name := fmt.Sprintf("%+v at %s", w, now.In(zone))
				require.Equal(t, isOpen(w, now.In(zone)), pace.Partition == 0, name)
				if until.IsZero() || now.Equal(until) {
					until = pace.Until
				}
				require.WithinDuration(t, until, pace.Until, 0, name)
				require.True(t, until.After(now), name)
			}
		}
	}
}

// isOpen reads a window as a user does, with the clock and the calendar on the wall.
func isOpen(w policy.Window, t time.Time) bool {
	opens := func(d time.Weekday) bool { return w.Days == nil || slices.Contains(w.Days, d.String()[:3]) }
	clock, today, yesterday := t.Format("15:04"), opens(t.Weekday()), opens((t.Weekday()+6)%7)
	if w.End > w.Start {
		return today && clock >= w.Start && clock < w.End
	}
	return today && clock >= w.Start || yesterday && clock < w.End
}

func parseTime(t *testing.T, text string) time.Time {
	t.Helper()
	at, err := time.Parse(time.RFC3339, text)
	require.NoError(t, err)
	return at
}
