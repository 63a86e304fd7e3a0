package plugin

import (
	"context"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/cli-runtime/pkg/genericclioptions"
)

func (a *app) dumpCommand() *cobra.Command {
	r := a.newReader("dump [NAME]", "Print all objects that dsplan uses; templates and pods can contain secrets",
		query{pods: allPods, events: true, keepPages: true}, "yaml", "json")
	r.run = r.dump
	return r.cmd
}

func (r *reader) dump(ctx context.Context) error {
	l, err := r.read(ctx, r.query)
	if err != nil {
		return err
	}
	all := &unstructured.UnstructuredList{Object: map[string]any{"apiVersion": "v1", "kind": "List"}}
	for _, page := range l.pages {
		var list unstructured.UnstructuredList
		if err := list.UnmarshalJSON(page); err != nil {
			return err
		}
		for _, item := range list.Items {
			if item.GetKind() != string(daemonset.DaemonSetKind) { // they show who follows its policy, and who has set it
				item.SetManagedFields(nil)
			}
			all.Items = append(all.Items, item)
		}
	}
	printer, err := (&genericclioptions.JSONYamlPrintFlags{ShowManagedFields: true}).ToPrinter(r.output) // without a copy of all objects
	if err != nil {
		return err
	}
	r.warnf("templates and pods, also those of other namespaces, can contain secrets; read the dump before you share it")
	return printer.PrintObj(all, r.Out)
}
