package command

import (
	"context"
	"flag"
	"io"

	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
	"k8s.io/client-go/kubernetes"
)

// Serve runs the controller with a client, and with trimmed caches as in package main.
func Serve(ctx context.Context, args []string, client kubernetes.Interface, log io.Writer) error {
	p := Controller()
	p.Trim = true
	return p.ServeWith(ctx, args, client, log)
}

// ServeWith runs a program with a client.
func (p *Program) ServeWith(ctx context.Context, args []string, client kubernetes.Interface, log io.Writer) error {
	var o options
	if err := o.flags(p).Parse(args); err != nil {
		return err
	}
	cfg := o.config(p, log)
	cfg.Client = client
	return p.serve(ctx, &o, cfg)
}

// WithoutTemplates returns a plan as /plans shows it.
var WithoutTemplates = withoutTemplates

// Flags returns the flags with their defaults.
func Flags() *flag.FlagSet { return new(options).flags(Controller()) }

// Connect returns the configuration of a connected program. The files of its service account are in accountDir.
func Connect(p *Program, args []string, accountDir string, log io.Writer) (clientgo.Config, error) {
	var o options
	if err := o.flags(p).Parse(args); err != nil {
		return clientgo.Config{}, err
	}
	cfg := o.config(p, log)
	err := o.connect(&cfg, accountDir)
	p.Configure(&cfg)
	return cfg, err
}

// Describe counts the changes of a plan.
var Describe = describe
