/**
 * Reads the component flags that differ from Kubernetes' defaults, because they change the deadlines that `judge`
 * applies. The control plane's come from the commands of its pods in kube-system, and the kubelet's from /configz. Only
 * the flags in the table below are read: paths, addresses and certificates do not affect the checked behaviour.
 */
import type { Cluster } from "#harness/modes/judge/record/cluster.ts"
import { CannotRecord } from "#harness/modes/judge/record/errors.ts"

/** The flags of each component, written as on a command line: `--a=b --c=d`. */
export type Flags = Readonly<Record<string, string>>

/** component-base config/v1alpha1/defaults.go; client QPS of kube-controller-manager: its options, v1.36. */
const leaderElectionDefaults = {
  "leader-elect": "true", "leader-elect-lease-duration": "15s", "leader-elect-renew-deadline": "10s",
  "leader-elect-retry-period": "2s", "feature-gates": ""
}
/** The defaults of Kubernetes v1.36 and etcd 3.6. */
const defaults: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  // pkg/controller/*/config/v1alpha1/defaults.go, cmd/kube-controller-manager/app/options
  "kube-controller-manager": {
    ...leaderElectionDefaults, controllers: "*", "node-monitor-period": "5s", "node-monitor-grace-period": "50s",
    "node-startup-grace-period": "60s", "node-eviction-rate": "0.1", "secondary-node-eviction-rate": "0.01",
    "unhealthy-zone-threshold": "0.55", "large-cluster-size-threshold": "50", "terminated-pod-gc-threshold": "12500",
    "min-resync-period": "12h", "kube-api-qps": "20", "kube-api-burst": "30", "enable-garbage-collector": "true"
  },
  // pkg/scheduler/apis/config/v1/defaults.go; the file that --config names cannot be read
  "kube-scheduler": { ...leaderElectionDefaults, config: "", "kube-api-qps": "50", "kube-api-burst": "100" },
  // apiserver/pkg/server/{config,options}; pkg/controlplane/apiserver/options
  "kube-apiserver": {
    "feature-gates": "", "runtime-config": "", "enable-admission-plugins": "", "disable-admission-plugins": "",
    "default-not-ready-toleration-seconds": "300", "default-unreachable-toleration-seconds": "300",
    "watch-cache": "true", "etcd-compaction-interval": "5m", "event-ttl": "1h", "max-requests-inflight": "400",
    "max-mutating-requests-inflight": "200", "request-timeout": "1m", "min-request-timeout": "1800",
    "delete-collection-workers": "1", "goaway-chance": "0"
  },
  // server/embed/config.go
  etcd: { "heartbeat-interval": "100", "election-timeout": "1000", "auto-compaction-retention": "0" },
  // pkg/kubelet/apis/config/v1beta1/defaults.go
  kubelet: {
    "node-status-update-frequency": "10s", "node-status-report-frequency": "5m", "node-lease-duration-seconds": "40",
    "sync-frequency": "1m", "max-pods": "110", "runtime-request-timeout": "2m", "serialize-image-pulls": "true",
    "shutdown-grace-period": "0s", "shutdown-grace-period-critical-pods": "0s",
    "eviction-pressure-transition-period": "5m"
  }
}
const components: ReadonlyArray<string> = Object.keys(defaults)

const units_s: Readonly<Record<string, number>> = { h: 3_600, m: 60, s: 1, ms: 1e-3, us: 1e-6, "µs": 1e-6, ns: 1e-9 }
/** Converts a Go duration to seconds, so that 1m0s equals 60s. Undefined for any other text. */
const seconds = (text: string): number | undefined => {
  if (!/^(\d+(\.\d+)?(h|ms|m|s|us|µs|ns))+$/.test(text)) return undefined
  return [...text.matchAll(/(\d+(?:\.\d+)?)(h|ms|m|s|us|µs|ns)/g)]
    .reduce((sum, [, number, unit]) => sum + Number(number) * units_s[unit!]!, 0)
}
const isSame = (a: string, b: string): boolean => a === b || (seconds(a) !== undefined && seconds(a) === seconds(b))

/** Parses `--a=b`, `--a b`, and `--a` for true, also within the argument of `sh -c`. */
const parse = (words: ReadonlyArray<string>): ReadonlyMap<string, string> => {
  const flags = new Map<string, string>()
  const split = words.flatMap((word) => word.split(/\s+/)).filter((word) => word !== "")
  split.forEach((word, i) => {
    const [, name, value] = /^--([a-z0-9-]+)(?:=(.*))?$/.exec(word) ?? []
    if (name === undefined) return
    const next = split[i + 1]
    flags.set(name, value ?? (next === undefined || next.startsWith("-") ? "true" : next))
  })
  return flags
}

const nonDefaultFlags = (component: string, actual: ReadonlyMap<string, string>): string =>
  Object.entries(defaults[component]!).flatMap(([flag, defaultValue]) => {
    const value = actual.get(flag)
    return value === undefined || isSame(value, defaultValue) ? [] : [`--${flag}=${value}`]
  }).join(" ")

interface PodList {
  readonly items?: ReadonlyArray<{
    readonly metadata: { readonly name: string }
    readonly spec?: { readonly containers?: ReadonlyArray<{
      readonly image?: string; readonly command?: ReadonlyArray<string>; readonly args?: ReadonlyArray<string>
    }> }
  }>
}
interface NodeList {
  readonly items?: ReadonlyArray<{
    readonly metadata: { readonly name: string }
    readonly status?: { readonly nodeInfo?: { readonly kubeletVersion?: string } }
  }>
}
interface Configz { readonly kubeletconfig?: Readonly<Record<string, unknown>> }

export interface Inspected {
  readonly flags: Flags
  readonly versions: Readonly<Record<string, string>>
  readonly nodes: string
  /** What could not be read, and what is assumed instead. */
  readonly notes: ReadonlyArray<string>
}

/** "kube-apiserver" of ["/usr/local/bin/kube-apiserver", …]. */
const componentOf = (words: ReadonlyArray<string>): string | undefined =>
  components.find((one) => one !== "kubelet" && words.slice(0, 3)
    .some((word) => word.split(/\s+/).some((part) => part === one || part.endsWith(`/${one}`))))

const assumptionNote = "default flags are assumed (override with --flag)"

const inspectPods = (
  { items = [] }: PodList, into: Record<string, string>, versions: Record<string, string>
): ReadonlyArray<string> => {
  const first = new Map<string, { readonly pod: string; readonly flags: string }>()
  const notes: Array<string> = []
  for (const { metadata, spec } of items) {
    for (const { image = "", command = [], args = [] } of spec?.containers ?? []) {
      const component = componentOf([...command, ...args])
      if (component === undefined) continue
      const flags = nonDefaultFlags(component, parse([...command, ...args]))
      const before = first.get(component)
      if (before === undefined) {
        first.set(component, { pod: metadata.name, flags })
        const [, tag] = /:([^:/@]+)(?:@.*)?$/.exec(image) ?? []
        if (tag !== undefined && component !== "kube-apiserver") versions[component] = tag
        if (flags !== "") into[component] = flags
      } else if (before.flags !== flags) {
        notes.push(`${metadata.name} and ${before.pod} have different flags; recording those of ${before.pod}`)
      }
    }
  }
  const unseen = components.filter((one) => one !== "kubelet" && one !== "etcd" && !first.has(one))
  return unseen.length === 0 ? notes
    : [...notes, `kube-system has no pod of ${unseen.join(", ")}; ${assumptionNote}`]
}

const kebab = (name: string): string => name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)

const inspectKubelet = async (
  cluster: Cluster, { items = [] }: NodeList, into: Record<string, string>, signal: AbortSignal
): Promise<ReadonlyArray<string>> => {
  const node = items[0]?.metadata.name
  if (node === undefined) return []
  const response = await cluster.json<Configz>(`/api/v1/nodes/${encodeURIComponent(node)}/proxy/configz`, signal)
  const config = response.value?.kubeletconfig
  if (config === undefined) {
    return [`cannot read the kubelet configuration of node ${node}; ${assumptionNote}`]
  }
  const flags =
    nonDefaultFlags("kubelet", new Map(Object.entries(config).map(([name, one]) => [kebab(name), String(one)])))
  if (flags !== "") into["kubelet"] = flags
  return []
}

/** A sample of the nodes is enough to show the kubelet versions. */
const nodes_max = 500

/** Reads flags and versions. A forbidden request results in a note, not an error. */
export const inspect = async (cluster: Cluster, version: string, signal: AbortSignal): Promise<Inspected> => {
  const flags: Record<string, string> = {}
  const versions: Record<string, string> = { apiserver: version }
  const pods = await cluster.json<PodList>("/api/v1/namespaces/kube-system/pods?limit=500", signal)
  const notes = pods.value === undefined
    ? [`cannot read the control plane's flags: ${pods.why}; ${assumptionNote}`]
    : inspectPods(pods.value, flags, versions)
  const nodes = await cluster.json<NodeList>(`/api/v1/nodes?limit=${nodes_max}`, signal)
  const kubelets = new Map<string, number>()
  for (const { status } of nodes.value?.items ?? []) {
    const kubelet = status?.nodeInfo?.kubeletVersion || "of unknown version"
    kubelets.set(kubelet, (kubelets.get(kubelet) ?? 0) + 1)
  }
  const kubeletNotes = nodes.value === undefined ? [] : await inspectKubelet(cluster, nodes.value, flags, signal)
  return {
    flags, versions, notes: [...notes, ...kubeletNotes],
    nodes: [...kubelets].map(([kubelet, count]) => `${count} kubelet ${kubelet}`).join(", ")
  }
}

/** Applies each `--flag COMPONENT.FLAG=VALUE`, which overrides what was read. */
export const withOverrides = (read: Flags, overrides: ReadonlyArray<string>): Flags => {
  const flags: Record<string, string> = { ...read }
  for (const one of overrides) {
    const [, component, name, value] = /^([a-z-]+)\.([a-z0-9-]+)=(.*)$/.exec(one) ?? []
    if (component === undefined || !components.includes(component)) {
      throw new CannotRecord(`--flag ${one}: expected COMPONENT.FLAG=VALUE, where COMPONENT is one of ` +
        components.join(", "))
    }
    const others = (flags[component] ?? "").split(" ").filter((flag) => flag !== "" && !flag.startsWith(`--${name}=`))
    flags[component] = [...others, `--${name}=${value}`].join(" ")
  }
  return flags
}
