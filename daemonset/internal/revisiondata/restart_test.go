package revisiondata_test

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/daemonplan/daemonplan/daemonset/internal/revisiondata"
)

func TestWithoutRestart(t *testing.T) {
	const restart = `"kubectl.kubernetes.io/restartedAt":"now"`
	data := func(metadata, spec string) []byte {
		return []byte(`{"spec":{"template":{"$patch":"replace","metadata":{"labels":{"a":"b"}` + metadata + `},"spec":{` + spec + `}}}}`)
	}
	for _, tt := range []struct {
		name string
		a, b []byte
		want bool
	}{
		{"first restart", data("", ""), data(`,"annotations":{`+restart+`}`, ""), true},
		{"other annotations stay", data(`,"annotations":{"x":"y"}`, ""), data(`,"annotations":{"x":"y",`+restart+`}`, ""), true},
		{"bytes of an older Kubernetes", data(`,"creationTimestamp":null`, ""), data(`,"annotations":{`+restart+`}`, ""), true},
		{"Vault", data("", ""), data(`,"annotations":{"vso.secrets.hashicorp.com/restartedAt":"now",`+restart+`}`, ""), true},
		{"Rancher", data("", ""), data(`,"annotations":{"cattle.io/timestamp":"now"}`, ""), true},
		{"time of a build", data("", ""), data(`,"annotations":{"example.com/timestamp":"now"}`, ""), false},
		{"changed checksum", data(`,"annotations":{"sum":"1"}`, ""), data(`,"annotations":{"sum":"2",`+restart+`}`, ""), false},
		{"unknown field", data("", `"aNewField":1`), data("", `"aNewField":2`), false},
		{"large numbers", data("", `"x":9007199254740992`), data("", `"x":9007199254740993`), false},
		{"deleted revisions", nil, nil, false},
		{"no template", []byte("{}"), []byte("{}"), false},
	} {
		a, b := revisiondata.WithoutRestart(tt.a), revisiondata.WithoutRestart(tt.b)
		assert.Equal(t, tt.want, a != nil && bytes.Equal(a, b), tt.name)
	}
	const stored = `{"spec":{"template":{"$patch":"replace","metadata":{"labels":{"a":"b"}},"spec":{}}}}`
	assert.True(t, bytes.Equal([]byte(stored), revisiondata.WithoutRestart(data(`,"annotations":{`+restart+`}`, ""))), "records depend on these bytes")
}
