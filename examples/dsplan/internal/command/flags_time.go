package command

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// setNow sets the flag -now. A time without a zone is in UTC, as all times in a dump and in the output are.
func (f *flags) setNow(text string) error {
	text = strings.ToUpper(strings.Join(strings.Fields(text), " "))
	if f.nowFromDump = text == "DUMP"; f.nowFromDump {
		return nil
	}
	// Unix seconds or milliseconds. Other numbers can be dates, such as 20260310 or 2026031012.
	if match := regexp.MustCompile(`^(?:@(\d{1,10})|(1\d{9})(\d{3})?)$`).FindStringSubmatch(text); match != nil {
		millis, err := strconv.ParseInt(match[1]+match[2]+(match[3] + "000")[:3], 10, 64)
		f.now = time.UnixMilli(millis).UTC()
		return err
	}
	text, err := withOffset(text)
	if err != nil {
		return err
	}
	if parsed, ok := parseTime(text, "Z07:00", "Z0700", "Z07", " Z07:00", " Z0700", " Z07"); ok {
		f.now = parsed
		return nil
	}
	parsed, ok := parseTime(text, "")
	if !ok {
		return errors.New(`want a time such as 2006-01-02T15:04:05Z, "2006-01-02 15:04 +01:00" or @1136214245, or the word dump`)
	}
	if _, offset := parsed.In(f.now.Location()).Zone(); offset != 0 {
		f.warnings = append(f.warnings, "-now has no zone, so it means "+parsed.Format(time.RFC3339)+", not your local time")
	}
	f.now = parsed
	return nil
}

// parseTime tries all layouts with each of the layouts for a zone.
func parseTime(text string, zones ...string) (time.Time, bool) {
	// The * stands for the time of day and the zone.
	for _, date := range []string{
		"2006-01-02T*", "2006-01-02 *", "2006/01/02 *", "Mon Jan 2 * 2006", "Mon 2 Jan * 2006", "Mon, 2 Jan 2006 *", "Mon 2 Jan 2006 *",
	} {
		for _, clock := range []string{"15:04:05", "15:04", "3:04:05 PM"} {
			for _, zone := range zones {
				for _, whole := range []string{text, text + "T00:00"} {
					if parsed, err := time.Parse(strings.Replace(date, "*", clock+zone, 1), whole); err == nil {
						return parsed, true
					}
				}
			}
		}
	}
	return time.Time{}, false
}

// withOffset replaces the name of a zone with its offset, because package time takes unknown names for UTC.
func withOffset(text string) (string, error) {
	match := regexp.MustCompile(`^(.*:\d\d\S*(?: [AP]M)?)( [+-]\d{4})? ([A-Z]{3,5})( \d{4})?$`).FindStringSubmatch(text)
	if match == nil {
		return text, nil
	}
	start, offset, name, year := match[1], match[2], match[3], match[4]
	if offset != "" {
		return start + offset + year, nil
	}
	// Names such as CST, IST and PST stand for several zones.
	hours, ok := map[string]int{
		"UTC": 0, "GMT": 0, "WET": 0, "WEST": 1, "CET": 1, "CEST": 2, "EET": 2, "EEST": 3, "JST": 9, "KST": 9,
		"AEST": 10, "AEDT": 11, "EDT": -4, "EST": -5, "MDT": -6, "MST": -7, "PDT": -7,
	}[name]
	if !ok {
		return "", fmt.Errorf("the zone %s is ambiguous or unknown; write its offset, such as -08:00", name)
	}
	return fmt.Sprintf("%s %+03d%s", start, hours, year), nil
}
