// Website is an operator as it would ship: it reads its pod's files and environment, elects a leader, serves a webhook
// with a certificate from cert-manager, and has only the permissions in config/default.
//
// It is correct unless --bug names a planted bug. Each bug is marked BUG in the source, and only the last needs a fault.
package main

import (
	"flag"
	"log"
	"log/slog"
	"os"
	"slices"
	"strings"

	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/webhook"
)

var bugs = []string{
	"create-only", "keep-ingress", "stay-failed", "unwatched-secret", "unwatched-service", "leak", "shared-name",
	"old-generation", "nil-ingress", "missing-verb", "selector", "slow-loop", "needs-secret", "reset-scale",
	"ignore-read-error",
}

func main() {
	bug := flag.String("bug", "", "the planted bug to switch on: "+strings.Join(bugs, ", "))
	certificates := flag.String("webhook-cert-path", "", "the directory of tls.crt and tls.key")
	host := flag.String("webhook-host", "127.0.0.1", "the address on which the webhook listens")
	flag.Parse()
	if *bug != "" && !slices.Contains(bugs, *bug) || flag.NArg() > 0 {
		flag.Usage()
		os.Exit(2)
	}
	logger := logr.FromSlogHandler(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))
	ctrl.SetLogger(logger)
	klog.SetLogger(logger)
	scheme.Scheme.AddKnownTypes(groupVersion, &Website{}, &WebsiteList{})
	metav1.AddToGroupVersion(scheme.Scheme, groupVersion)

	config, err := rest.InClusterConfig()
	check(err)
	config.QPS = -1
	manager, err := ctrl.NewManager(config, ctrl.Options{
		Metrics:          metrics.Options{BindAddress: "0"},
		WebhookServer:    webhook.NewServer(webhook.Options{Host: *host, CertDir: *certificates}),
		LeaderElection:   true,
		LeaderElectionID: "website-operator",
	})
	check(err)
	websites := &reconciler{
		Client: manager.GetClient(), live: manager.GetAPIReader(), namespace: os.Getenv("POD_NAMESPACE"), bug: *bug,
	}
	check(websites.register(manager))
	check(ctrl.NewWebhookManagedBy(manager, &Website{}).WithDefaulter(defaulter{}).Complete())
	check(manager.Start(ctrl.SetupSignalHandler()))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
