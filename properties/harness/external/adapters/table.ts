/** The adapters: our own Go programs in go/, each of which runs a real component as a library. */
import type { Replaceable } from "#model/events/replaceable.ts"
import { clusterCidr } from "#model/limits/controllers/node-ipam.ts"

export interface Project {
  readonly name: string
  /** The published Go module that has the component. */
  readonly module: string
  /** The version at which a release publishes the nested modules that its go.mod requires at v0.0.0. */
  readonly nestedVersion?: (release: string) => string
}

export interface Adapter {
  /** The directory of its main package, in go/. */
  readonly directory: string
  readonly project: Project
  /** The user's arguments follow these. */
  readonly arguments: ReadonlyArray<string>
  /** The packages that get coverage counters, unless the user names others. */
  readonly coverPackages: ReadonlyArray<string>
}

export const kubernetes: Project = {
  name: "Kubernetes",
  module: "k8s.io/kubernetes",
  nestedVersion: (release) => release.replace(/^v1\./, "v0.")
}

export const etcd: Project = { name: "etcd", module: "go.etcd.io/etcd/server/v3" }

const asClient = ["--kubeconfig={kubeconfig}", "--secure-port=0"]

export const adapters: Partial<Record<Replaceable, Adapter>> = {
  scheduler: {
    directory: "scheduler",
    project: kubernetes,
    arguments: asClient,
    coverPackages: ["k8s.io/kubernetes/pkg/scheduler/...", "k8s.io/dynamic-resource-allocation/structured/..."]
  },
  "controller-manager": {
    directory: "controller-manager",
    project: kubernetes,
    // The volume controllers create the directory of FlexVolume plugins, by default under /usr.
    arguments: [...asClient, "--flex-volume-plugin-dir={kubeconfig}.plugins"],
    coverPackages: [
      "k8s.io/kubernetes/pkg/controller/...",
      "k8s.io/component-helpers/storage/volume",
      "k8s.io/endpointslice/..."
    ]
  },
  kubelet: {
    directory: "kubelet",
    project: kubernetes,
    arguments: [],
    coverPackages: ["k8s.io/kubernetes/pkg/kubelet/..."]
  },
  "kube-proxy": {
    directory: "kube-proxy",
    project: kubernetes,
    arguments: [],
    coverPackages: ["k8s.io/kubernetes/pkg/proxy", "k8s.io/kubernetes/pkg/proxy/iptables"]
  },
  "cloud-controller-manager": {
    directory: "cloud-controller-manager",
    project: kubernetes,
    arguments: [...asClient, "--cloud-provider=plimsoll", "--allocate-node-cidrs", `--cluster-cidr=${clusterCidr}`],
    coverPackages: ["k8s.io/cloud-provider/controllers/..."]
  },
  etcd: { directory: "etcd", project: etcd, arguments: [], coverPackages: ["go.etcd.io/etcd/server/v3/..."] }
}

/** It runs only in a cluster whose other components are real too. */
export const apiServerAdapter: Adapter = {
  directory: "api-server",
  project: kubernetes,
  arguments: [],
  coverPackages: []
}

/** The controllers that kube-controller-manager knows by other names. */
export const counterparts: Partial<Record<Replaceable, string>> = {
  "node-lifecycle": "node-lifecycle-controller,taint-eviction-controller",
  "persistentvolumeclaim-protection":
    "persistentvolumeclaim-protection-controller,persistentvolume-protection-controller"
}
