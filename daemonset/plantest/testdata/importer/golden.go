// Package main is a part of the program that TestImporterVersions runs with each version of k8s.io/api.
package main

import (
	_ "embed"
	"fmt"
	"log"
	"os"
	"reflect"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// everyStruct is a PodSpec with each struct of v0.35, and with quantities in all formats.
//
//go:embed every-struct.json
var everyStruct string

// spec uses every type whose fields differ between v0.35 and v0.37.
const spec = `
containers:
- name: agent
  args: ["}{ )"]
  volumeMounts: [{name: a, mountPath: /a}, {name: b, mountPath: /b}]
  livenessProbe: {httpGet: {port: 80}}
  readinessProbe: {grpc: {port: 81}}
  resources: {requests: {cpu: "0.5"}}
tolerations: [{operator: Exists}]
volumes:
- {name: a, emptyDir: {sizeLimit: 1Gi}}
- {name: b, secret: {items: [{key: k}]}}
- {name: c, configMap: {items: [{key: k}]}}
- {name: d, downwardAPI: {items: [{path: p}]}}
- {name: e, projected: {sources: [{serviceAccountToken: {}}, {clusterTrustBundle: {}}, {podCertificate: {}}, {secret: {items: [{key: k}]}}]}}
`

type output string

func (o *output) Helper()                   {}
func (o *output) Logf(f string, a ...any)   { *o += output(fmt.Sprintf(f, a...)) }
func (o *output) Errorf(f string, a ...any) { o.Logf(f, a...) }
func (o *output) Fatalf(f string, a ...any) { log.Fatalf(f, a...) }

// version returns DaemonSets that differ only in a field that plans do not show. plantest has not seen them.
func version(n int, spec string) *appsv1.DaemonSet {
	ds := plantest.DaemonSet("demo/agent")
	if err := yaml.Unmarshal([]byte(spec), &ds.Spec.Template.Spec); err != nil {
		log.Fatal(err)
	}
	ds.Spec.Template.Spec.Hostname = fmt.Sprint("h", n)
	return ds
}

func plan(o daemonset.Objects) daemonset.Plan {
	p, err := daemonset.Compute(daemonset.Snapshot{Objects: o, Now: plantest.Now()}, daemonset.Options{
		CustomizePod: func(n *corev1.Node, t *corev1.PodTemplateSpec) { t.Spec.Subdomain = n.Name },
	})
	if err != nil {
		log.Fatal(err)
	}
	return p
}

func adoption(n int) daemonset.Plan {
	s := plantest.Snapshot(version(n, spec), version(2, spec), version(3, spec), version(4, spec), plantest.Node("a"))
	for _, r := range s.Objects.Revisions {
		r.OwnerReferences = nil
	}
	return plan(s.Objects)
}

// cases match their files for n = 0, and use a wrong revision for n = 1.
var cases = map[string]func(t plantest.T, file string, n int){
	"plan": func(t plantest.T, file string, n int) { plantest.Golden(t, file, adoption(n)) },
	"text": func(t plantest.T, file string, n int) { plantest.GoldenText(t, file, daemonset.Describe(adoption(n))) },
	"rollback": func(t plantest.T, file string, n int) {
		p, stable := adoption(0), plan(daemonset.Objects{DaemonSet: version(30+n, spec)}).Revisions[0].Revision
		p.Rollback = &daemonset.Rollback{Revision: stable, Event: daemonset.Event{Note: "back to " + stable.Name}}
		plantest.Golden(t, file, p)
	},
	"own-plan": func(t plantest.T, file string, n int) {
		o := daemonset.Objects{DaemonSet: version(10+n, spec)}
		o.DaemonSet.Status.CollisionCount = new(int32)
		o.Revisions = append(o.Revisions, plan(o).Revisions[0].Revision)
		plantest.Golden(t, file, plan(o))
	},
	"every-struct": func(t plantest.T, file string, n int) {
		ds := version(40+n, everyStruct)
		plantest.Snapshot(ds)
		plantest.GoldenText(t, file, plan(daemonset.Objects{DaemonSet: ds}).Revision.Hash+"\n")
	},
	"own-text": func(t plantest.T, file string, n int) {
		var text string
		for i := range 4 {
			hash := plan(daemonset.Objects{DaemonSet: version(20+i^n, "{}")}).Revision.Hash
			text += fmt.Sprintf("%-12s pod agent-%[1]s-a, approve %[1]s/%d\n", hash, i)
		}
		plantest.GoldenText(t, file, text)
	},
}

// checkGoldenFiles checks the folders in the arguments. Those with the name of a version have no digests, as in the first release.
func checkGoldenFiles() {
	_, since38 := reflect.TypeFor[corev1.PodSpec]().FieldByName("PodNetwork")
	for _, folder := range os.Args[1:] {
		for name, run := range cases {
			var right, wrong output
			file := folder + "/" + name + ".txt"
			os.Setenv("UPDATE_GOLDEN", "")
			run(&right, file, 0)
			if name == "own-text" && since38 != (folder == "v0.38") { // only the template could tell
				if !strings.Contains(string(right), "Pass each DaemonSet to plantest.Snapshot first, or run UPDATE_GOLDEN=1") {
					log.Fatalf("%s lacks the advice: %s", file, right)
				}
				continue
			}
			run(&wrong, file, 1)
			os.Setenv("UPDATE_GOLDEN", "1")
			run(&right, file, 0)
			if right != "" || wrong == "" {
				log.Fatalf("%s\nright revision: %s\nwrong revision: %s", file, right, wrong)
			}
		}
	}
}
