//go:build linux

// Command kube-proxy runs kube-proxy in iptables mode as a library. Its tables are in memory, and the rules that they
// amount to go to the simulated kernel of its node. It runs only in isolation. Its root has the files kubeconfig and
// machine.json.
//
// Deviates: This kube-proxy reads only the topology labels of its Node, and starts without waiting for it. It serves no
// HTTP: the simulated kernel answers the health checks of load balancers with the numbers that the proxier reports.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"net/netip"
	"os"
	"reflect"
	"unsafe"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/events"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/cmd/kube-proxy/app"
	proxyconfig "k8s.io/kubernetes/pkg/proxy/apis/config"
	configscheme "k8s.io/kubernetes/pkg/proxy/apis/config/scheme"
	watches "k8s.io/kubernetes/pkg/proxy/config"
	"k8s.io/kubernetes/pkg/proxy/conntrack"
	"k8s.io/kubernetes/pkg/proxy/iptables"
	proxyutil "k8s.io/kubernetes/pkg/proxy/util"

	_ "plimsoll.invalid/adapters/isolation"
)

// machine is the description that properties/harness/run/proxy-relay.ts gives.
type machine struct {
	Name, Relay string
	IP          netip.Addr
	ClusterCIDR netip.Prefix
}

func main() {
	klog.InitFlags(nil)
	gates := flag.String("feature-gates", "", "KEY=BOOL pairs, separated by commas")
	flag.Parse()
	if err := run(context.Background(), *gates); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, gates string) error {
	if err := utilfeature.DefaultMutableFeatureGate.Set(gates); err != nil {
		return err
	}
	node, err := readMachine()
	if err != nil {
		return err
	}
	config, err := defaultConfiguration()
	if err != nil {
		return err
	}
	settings, err := clientcmd.BuildConfigFromFlags("", "/kubeconfig")
	if err != nil {
		return err
	}
	observed := newObserved()
	kernel, err := newKernel(node, observed)
	if err != nil {
		return err
	}
	settings.ContentType = config.ClientConnection.ContentType
	settings.QPS, settings.Burst = config.ClientConnection.QPS, int(config.ClientConnection.Burst)
	client, err := kubernetes.NewForConfig(settings)
	if err != nil {
		return err
	}
	if observed.Provider, err = newProxier(ctx, config, kernel); err != nil {
		return err
	}
	followTopology(ctx, client, node.Name, observed)
	server := app.ProxyServer{
		Config:   config,
		Client:   client,
		Recorder: &events.FakeRecorder{},
		NodeName: node.Name,
		Proxier:  observed,
	}
	return server.Run(ctx)
}

// followTopology tells the proxier the zone of its Node, which decides the hints that apply.
func followTopology(ctx context.Context, client kubernetes.Interface, name string, handler watches.NodeTopologyHandler) {
	onlyOwn := func(options *metav1.ListOptions) { options.FieldSelector = "metadata.name=" + name }
	factory := informers.NewSharedInformerFactoryWithOptions(client, 0, informers.WithTweakListOptions(onlyOwn))
	watchTopology(ctx, factory.Core().V1().Nodes(), handler)
	factory.Start(ctx.Done())
}

func readMachine() (node machine, err error) {
	text, err := os.ReadFile("/machine.json")
	if err == nil {
		err = json.Unmarshal(text, &node)
	}
	return node, err
}

func defaultConfiguration() (*proxyconfig.KubeProxyConfiguration, error) {
	const empty = `{"apiVersion": "kubeproxy.config.k8s.io/v1alpha1", "kind": "KubeProxyConfiguration"}`
	decoded, _, err := configscheme.Codecs.UniversalDecoder().Decode([]byte(empty), nil, nil)
	if err != nil {
		return nil, err
	}
	config := decoded.(*proxyconfig.KubeProxyConfiguration)
	config.Mode = proxyconfig.ProxyModeIPTables
	config.MetricsBindAddress = ""
	config.Linux.OOMScoreAdj = nil
	config.IPTables.LocalhostNodePorts = new(bool)
	return config, nil
}

func newProxier(ctx context.Context, config *proxyconfig.KubeProxyConfiguration, kernel *kernel) (*iptables.Proxier, error) {
	localDetector := proxyutil.NewDetectLocalByCIDR(kernel.node.ClusterCIDR.String())
	proxier, err := constructProxier(ctx, config, kernel, localDetector)
	if err != nil {
		return nil, err
	}
	if err := setField(proxier, "conntrack", conntrack.NewFake()); err != nil {
		return nil, err
	}
	return proxier, setField(proxier, "serviceHealthServer", kernel)
}

// setField replaces a dependency that the proxier's constructor does not take as an argument.
func setField(proxier *iptables.Proxier, name string, value any) error {
	field := reflect.ValueOf(proxier).Elem().FieldByName(name)
	if !field.IsValid() || !reflect.TypeOf(value).AssignableTo(field.Type()) {
		return fmt.Errorf("the adapter does not fit this version of the proxier: it cannot set the field %s", name)
	}
	reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Elem().Set(reflect.ValueOf(value))
	return nil
}
