// Queue is an operator that talks to something. For each Queue it runs a broker, polls the broker's pods, keeps an account
// at a billing service outside the cluster, and marks the nodes that the Queue selects.
//
// It is correct unless --bug names a planted bug. Each bug is marked BUG in the source.
package main

import (
	"flag"
	"log"
	"log/slog"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

var bugs = []string{
	"stale-volume", "leak-account", "create-again", "no-timeout", "missing-secret", "spec-hash", "heartbeat", "budget",
	"host-port", "keep-dedicated", "keep-mark",
}

func main() {
	bug := flag.String("bug", "", "the planted bug to switch on: "+strings.Join(bugs, ", "))
	billing := flag.String("billing", "https://billing.example.com", "the URL of the billing service, or nothing")
	flag.Parse()
	if *bug != "" && !slices.Contains(bugs, *bug) || flag.NArg() > 0 {
		flag.Usage()
		os.Exit(2)
	}
	logger := logr.FromSlogHandler(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))
	ctrl.SetLogger(logger)
	klog.SetLogger(logger)
	scheme.Scheme.AddKnownTypes(groupVersion, &Queue{}, &QueueList{})
	metav1.AddToGroupVersion(scheme.Scheme, groupVersion)

	manager, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{Metrics: metrics.Options{BindAddress: "0"}})
	check(err)
	web := &http.Client{Timeout: 5 * time.Second}
	if *bug == "no-timeout" {
		web.Timeout = 0 // BUG: a server that never answers blocks the only worker.
	}
	queues := &reconciler{Client: manager.GetClient(), live: manager.GetAPIReader(), web: web, billing: *billing, bug: *bug}
	check(queues.register(manager))
	check(manager.Start(ctrl.SetupSignalHandler()))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
