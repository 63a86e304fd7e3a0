package command

import (
	"errors"
	"flag"
	"log/slog"
	"strconv"
	"time"
)

// addDeprecatedFlags adds the flags of earlier versions of the controller. Each use logs a warning.
func addDeprecatedFlags(o *options, f *flag.FlagSet) {
	add := func(define func(string, string, func(string) error), name, advice string, set func(string) error) {
		define(name, "deprecated: "+advice, func(text string) error {
			o.warnings = append(o.warnings, "--"+name+": "+advice)
			return set(text)
		})
	}
	add(f.Func, "concurrent-writes", "limits the parallel writes of a sync; prefer --kube-api-qps", func(text string) error {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 {
			return errors.New("must be a number above 0")
		}
		o.controller.Driver.Parallelism = n
		return nil
	})
	add(f.Func, "connect-timeout", "limits only the first request to the API server", func(text string) error {
		d, err := time.ParseDuration(text)
		if err != nil || d <= 0 {
			return errors.New("must be a duration above 0, such as 10s")
		}
		o.connectTimeout = d
		return nil
	})
	add(f.BoolFunc, "follow", "has no effect", func(text string) error {
		_, err := strconv.ParseBool(text)
		return err
	})
	add(f.BoolFunc, "v", "use --log-level=debug", func(text string) error {
		verbose, err := strconv.ParseBool(text)
		if verbose {
			o.logLevel = slog.LevelDebug
		}
		return err
	})
}

// serverPodNames is a deprecated value of the flag --pod-names.
const serverPodNames = "server"
