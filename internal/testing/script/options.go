package script

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// options contains a function for each key of "key=value" words. The value of a word without "=" is empty.
type options map[string]func(value string) error

// read calls the functions in the order of the words.
func (o options) read(words []string) error {
	for _, word := range words {
		key, value, _ := strings.Cut(word, "=")
		set, ok := o[key]
		if !ok {
			return fmt.Errorf("unknown option %q", key)
		}
		if err := set(value); err != nil {
			return fmt.Errorf("option %q: %w", key, err)
		}
	}
	return nil
}

// The following functions return a function that parses a value and writes it to a variable.

func text[T ~string](to *T) func(string) error {
	return func(value string) error { *to = T(value); return nil }
}

// constant ignores the text, and writes the same value each time.
func constant[T any](to *T, value T) func(string) error {
	return func(string) error { *to = value; return nil }
}

func integer[T ~int | ~int32 | ~int64](to *T) func(string) error {
	return func(value string) error {
		number, err := strconv.ParseInt(value, 10, 64)
		*to = T(number)
		return err
	}
}

// pointer writes nil for "none". It parses other values with the function that parse returns.
func pointer[T any](to **T, parse func(*T) func(string) error) func(string) error {
	return func(value string) error {
		if value == "none" {
			*to = nil
			return nil
		}
		*to = new(T)
		return parse(*to)(value)
	}
}

// intOrPercent accepts "2", "10%" and invalid text.
func intOrPercent(to *intstr.IntOrString) func(string) error {
	return func(value string) error { *to = intstr.Parse(value); return nil }
}

func duration(to *time.Duration) func(string) error {
	return func(value string) (err error) { *to, err = time.ParseDuration(value); return err }
}

// resources parses "cpu:500m,memory:1Gi".
func resources(to *corev1.ResourceList) func(string) error {
	return func(value string) error {
		*to = corev1.ResourceList{}
		for pair := range strings.SplitSeq(value, ",") {
			name, amount, _ := strings.Cut(pair, ":")
			quantity, err := resource.ParseQuantity(amount)
			if err != nil {
				return err
			}
			(*to)[corev1.ResourceName(name)] = quantity
		}
		return nil
	}
}

// hostPort adds a host port to the first container.
func hostPort(spec *corev1.PodSpec) func(string) error {
	return func(value string) error {
		port := corev1.ContainerPort{}
		err := integer(&port.HostPort)(value)
		port.ContainerPort = port.HostPort
		spec.Containers[0].Ports = []corev1.ContainerPort{port}
		return err
	}
}

// pairs parses "key=value,key=value".
func pairs(value string) map[string]string {
	result := map[string]string{}
	for pair := range strings.SplitSeq(value, ",") {
		key, v, _ := strings.Cut(pair, "=")
		result[key] = v
	}
	return result
}

// named returns a command that passes its first word separately.
func named(run func(name string, words []string) error) func([]string) error {
	return func(words []string) error {
		if err := someWords(words); err != nil {
			return err
		}
		return run(words[0], words[1:])
	}
}

func oneWord(words []string) error {
	if len(words) != 1 {
		return fmt.Errorf("takes one word, not %d", len(words))
	}
	return nil
}

func someWords(words []string) error {
	if len(words) == 0 {
		return errors.New("takes at least one word")
	}
	return nil
}
