package policy

import (
	"errors"
	"regexp"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/rollout"
)

// Window is a time window that opens once a day. The times are local times, also on days on which daylight saving time
// starts or ends.
type Window struct {
	// +kubebuilder:validation:Pattern=`^(([01]?[0-9]|2[0-3]):[0-5][0-9])?$`
	Start string `json:"start,omitempty"` // such as 22:00; empty means midnight
	// +kubebuilder:validation:Pattern=`^(([01]?[0-9]|2[0-3]):[0-5][0-9]|24:00)?$`
	End string `json:"end,omitempty"` // such as 04:00, on the next day if it is not after Start; empty or 24:00 means midnight
	// +kubebuilder:validation:items:Pattern=`^(?i)(\s*(mon|tue|wed|thu|fri|sat|sun)[a-z]*\s*([-,]|$))+$`
	Days     []string `json:"days,omitempty"`     // days on which the window opens, such as Sat or Mon-Fri; empty means every day
	TimeZone string   `json:"timeZone,omitempty"` // such as Europe/Berlin; empty means UTC
}

// During lets nodes start to update only in a time window. In an undo, unready pods do not wait for it.
// During needs the time zone database of the system, or the package
// time/tzdata in the program.
func During(w Window) (rollout.Policy, error) {
	s, err := w.parse()
	var b builder
	if invalid := (*rollout.FieldError)(nil); errors.As(err, &invalid) {
		b.check(false, "window."+invalid.Field, "%v", invalid.Err)
	}
	return b.noted(paced(func(p rollout.Progress, now time.Time) rollout.Pace {
		if s.isOpen(now) {
			return rollout.Pace{Until: s.nextChange(now)}
		}
		if p.Attempt.IsWayBack() {
			return rollout.Pace{OnlyRepairs: OutsideWindow, Until: s.nextChange(now)}
		}
		return rollout.Pace{Partition: rollout.AllNodes, Reason: OutsideWindow, Until: s.nextChange(now)}
	})), err
}

// schedule is a parsed Window.
type schedule struct {
	start, end int     // in minutes since midnight; equal for a whole day
	days       [7]bool // by time.Weekday
	zone       *time.Location
}

func (w *Window) parse() (schedule, error) {
	var b builder
	b.check(w.Start != "24:00", "start", "24:00 is the end of a day; write 00:00, and the days on which the window opens")
	start, end := b.clock("start", w.Start), b.clock("end", w.End)
	b.check(start != end || len(w.Days) > 0, "start", "must not equal end, or the window never closes")
	days := b.days(w.Days)
	zone, err := time.LoadLocation(w.TimeZone)
	b.check(err == nil && zone != time.Local, "timeZone", "%.40q is not in the time zone database; write a name such as Europe/Berlin", w.TimeZone)
	return schedule{start: start, end: end, days: days, zone: zone}, b.err
}

// days reads days and ranges, also with commas between them. A range such as Fri-Mon includes the weekend.
func (b *builder) days(list []string) (days [7]bool) {
	if len(list) == 0 {
		list = []string{"Sun-Sat"}
	}
	for text := range strings.SplitSeq(strings.Join(list, ","), ",") {
		from, to, isRange := strings.Cut(text, "-")
		if !isRange {
			to = from
		}
		first, last := weekday(from), weekday(to)
		if first < 0 || last < 0 || isRange && first == last { // Mon-Mon can mean a day or a week
			b.check(false, "days", "%.40q is not a day or range such as Sat, Saturday or Mon-Fri%s", text, zoneHint(text))
			break
		}
		for i := range (last-first+7)%7 + 1 {
			days[(first+i)%7] = true
		}
	}
	return days
}

// weekday returns the day whose name starts with these three or more letters, or -1.
func weekday(text string) int {
	text = strings.TrimSpace(text)
	for day := range 7 {
		if name := time.Weekday(day).String(); len(text) >= 3 && strings.EqualFold(text, name[:min(len(text), len(name))]) {
			return day
		}
	}
	return -1
}

// minuteOf returns the minutes since midnight that a clock shows.
func minuteOf(t time.Time) int { return t.Hour()*60 + t.Minute() }

func (b *builder) clock(field, text string) int {
	if text == "" || text == "24:00" {
		return 0
	}
	t, err := time.Parse("15:04", text)
	b.check(err == nil, field, "%.40q is not a time such as 22:00%s", text, zoneHint(text))
	return minuteOf(t)
}

// withoutZone matches the ways to write only a time of day, or only days.
var withoutZone = regexp.MustCompile(`(?i)^([\d\s:.]*([ap]\.?m\.?|h\d*)?|[a-z-]*)$`)

// zoneHint returns advice for a text that can contain a time zone. If users only delete the zone, the window is in UTC.
func zoneHint(text string) string {
	if withoutZone.MatchString(strings.TrimSpace(text)) {
		return ""
	}
	return "; a time zone belongs in window.timeZone, such as Europe/Berlin, or else the window is in UTC"
}

func (s *schedule) isOpen(t time.Time) bool {
	t = t.In(s.zone)
	clock, today, yesterday := minuteOf(t), s.days[t.Weekday()], s.days[(t.Weekday()+6)%7]
	if s.start < s.end {
		return today && s.start <= clock && clock < s.end
	}
	return today && s.start <= clock || yesterday && clock < s.end
}

// nextChange returns when the window opens or closes next. Zero means never.
func (s *schedule) nextChange(now time.Time) time.Time {
	isOpen, limit := s.isOpen(now), now.AddDate(0, 0, 15) // a clock change can skip the window of one week
	for t := now.Truncate(time.Minute); t.Before(limit); {
		local := t.In(s.zone)
		minutesTo := func(clock int) int { return (clock-minuteOf(local)+24*60-1)%(24*60) + 1 } // from 1 minute to one day
		t = t.Add(time.Duration(min(minutesTo(s.start), minutesTo(s.end))) * time.Minute)
		if _, clockChange := local.ZoneBounds(); !clockChange.IsZero() && clockChange.Before(t) {
			t = clockChange
		}
		if s.isOpen(t) != isOpen {
			return t
		}
	}
	return time.Time{}
}
