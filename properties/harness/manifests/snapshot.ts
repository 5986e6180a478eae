/** Loads a snapshot of a real cluster as the topology of a run. See docs/node-upgrade.md. */
import type { Line } from "#model/events.ts"
import { namespacedSysctls } from "#model/objects/pod/sysctls.ts"
import type { Snapshot } from "#model/events/snapshot.ts"
import { type ApiObject, isKind, keyOf } from "#model/kinds.ts"
import { builtInKind, isDefinition, locate, resourcesFor } from "#model/kinds/catalogue.ts"
import { epoch_ms } from "#model/limits.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isOver, isReady } from "#model/objects/pod/phase.ts"
import { referencesOf } from "#model/objects/pod/references.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { kubeadmKey } from "#properties/application/forecast/platforms.ts"
import { workloadOf } from "#properties/application/forecast/workloads.ts"
import { ApplicationState } from "#properties/application/state.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import { count } from "#harness/counts.ts"
import { BadInput, nameOf as fileName } from "#harness/files/bad-input.ts"
import type { Topology } from "#harness/generate/run-input.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { placedLater } from "#harness/scenario.ts"
import { readParts } from "#harness/manifests/render.ts"
import { forApply, type Manifest } from "#harness/manifests/render/manifest.ts"
import { isStored } from "#harness/recordings/read/observations.ts"
import { assumptionsOf, whyUnmodelled } from "#harness/manifests/snapshot/unmodelled.ts"
import { describedNodes, type Nodes } from "#harness/manifests/snapshot/nodes.ts"
import { type ClusterState, type Found, readClusterState } from "#harness/manifests/snapshot/read.ts"
import { withRevisions } from "#harness/manifests/snapshot/revisions.ts"
import { type Contents, NumberedStandIns } from "#harness/manifests/snapshot/stand-ins.ts"
import { asStored, type Times } from "#harness/manifests/snapshot/stored.ts"
import { absentNodes, suppliedFor, withProvisioners } from "#harness/manifests/snapshot/supplied.ts"
import { unknownRemovals } from "#harness/manifests/snapshot/unknown-removals.ts"
import { withResolvedReferences } from "#harness/manifests/snapshot/uids.ts"
import { withOperator } from "#harness/manifests/snapshot/operators.ts"
import {
  asConfiguration,
  coversWebhooks,
  type RecordedWebhook,
  webhooksOf
} from "#harness/manifests/snapshot/webhooks.ts"
import { isFinished, withoutIdleFinishedPods } from "#harness/manifests/snapshot/finished-pods.ts"
import { releaseOfSnapshot } from "#harness/manifests/snapshot/release.ts"
import {
  coverageGaps,
  damageGaps,
  type Gap,
  momentGaps,
  releaseAssumptions
} from "#harness/manifests/snapshot/assumptions.ts"

export const snapshotLimits = { nodes: 300, pods: 10_000 } as const

/** These can change what a disruption does to the pods. Each owner comes before its dependents. */
export const decidingResources: ReadonlyArray<string> = (
  "namespaces nodes csinodes priorityclasses runtimeclasses storageclasses serviceaccounts configmaps secrets " +
  "limitranges resourcequotas persistentvolumes persistentvolumeclaims horizontalpodautoscalers cronjobs deployments " +
  "replicasets replicationcontrollers statefulsets daemonsets controllerrevisions jobs poddisruptionbudgets pods"
).split(" ")

/** The simulated control plane makes these itself, or cannot act on them without the programs behind them. */
const neverRestored: ReadonlySet<string> = new Set(
  (
    "events leases endpoints endpointslices ipaddresses servicecidrs apiservices volumeattachments csidrivers " +
    "csistoragecapacities resourceslices resourceclaims"
  ).split(" ")
)
const configuresAdmission = /webhookconfigurations|admissionpolic(?:ies|ybindings)$/

const isWebhookConfiguration = ({ kind }: ApiObject): boolean => kind.endsWith("WebhookConfiguration")

export interface Options {
  readonly cluster?: Nodes
  /** The release, if the user states it. */
  readonly kubernetes?: string | number | undefined
  readonly covers?: ReadonlyArray<string> | undefined
  readonly onProgress?: (read: number, size: number) => void
  /** The namespace of manifests that name none. */
  readonly namespace?: string | undefined
  /** Restores only the deciding resources. */
  readonly isLean?: boolean
  /** The values of ConfigMaps and `env` get no stand-ins. */
  readonly keepContents?: boolean | undefined
  /** No value gets a stand-in. */
  readonly secretValues?: boolean | undefined
}

export interface LoadedSnapshot {
  readonly topology: Topology & { readonly snapshot: Snapshot }
  /** The manifests beside the snapshot. They are applied to the restored cluster. */
  readonly manifests: ReadonlyArray<Manifest>
  readonly assumptions: ReadonlyArray<string>
  readonly gaps: ReadonlyArray<Gap>
  /** That of its release. */
  readonly caveat: string | undefined
  /** By subject, such as "Deployment shop/web": why nothing can be said about it. */
  readonly unmodelled: ReadonlyMap<string, string>
  /** With those of the manifests. */
  readonly webhooks: ReadonlyArray<RecordedWebhook>
  /** The Services, NodePools and MachineDrainRules, as the input has them. Only the search for hazards reads them. */
  readonly unplayed: ReadonlyArray<ApiObject>
  readonly notes: ReadonlyArray<string>
}

const timeFields = ["lastTransitionTime", "lastHeartbeatTime", "lastUpdateTime"]

const timesOf = ({ ended_ms, found }: ClusterState): Times => {
  const all = found.flatMap(({ object }) => [
    ...["metadata.creationTimestamp", "spec.renewTime", "lastTimestamp"].map((path) => fieldOf(object, path)),
    ...[fieldOf(object, "status.conditions")].flat().flatMap((one) => timeFields.map((name) => fieldOf(one, name)))
  ])
  const times = [ended_ms ?? NaN, ...all.map((time) => Date.parse(String(time)))].filter((time_ms) => time_ms > 0)
  if (times.length === 0) return { oldest_ms: epoch_ms, taken_ms: epoch_ms }
  const taken_ms = 1_000 * Math.ceil(times.reduce((a, b) => Math.max(a, b)) / 1_000)
  return { oldest_ms: times.reduce((a, b) => Math.min(a, b)), taken_ms }
}

const refuseLarge = (found: ReadonlyArray<Found>): void => {
  for (const [resource, limit] of Object.entries(snapshotLimits)) {
    const size = found.filter((one) => one.resource === resource && !isFinished(one)).length
    if (size <= limit) continue
    throw new BadInput({
      message: `the snapshot has ${count(size)} ${resource}, and the limit is ${count(limit)}`
    })
  }
}

const rankOf = (object: ApiObject): number => {
  const resource = locate(object.apiVersion, object.kind)?.resource ?? ""
  if (isDefinition(object)) return -1
  return decidingResources.includes(resource) ? decidingResources.indexOf(resource) : decidingResources.length
}

/** Names each object's workload as a run does. */
const subjectsIn = (objects: ReadonlyArray<ApiObject>): ((object: ApiObject) => string) => {
  const state = new ApplicationState()
  for (const object of objects) {
    const resource = locate(object.apiVersion, object.kind)?.resource
    const event = { type: "object.created", resource, key: keyOf(object), object }
    if (resource !== undefined && decidingResources.includes(resource)) state.onEvent({ at_ms: 0, event } as Line)
  }
  return (object) => (isKind(object, "Pod") ? workloadOf(object, state) : nameOf(state.rootOf(object)))
}

const topologyOf = (
  snapshot: Snapshot,
  { taken_ms }: Times,
  applied: ReadonlyArray<ApiObject>
): LoadedSnapshot["topology"] => ({
  etcds: 1,
  apiServers: 1,
  schedulers: 1,
  controllerManagers: 1,
  store: "abstract",
  leaderElect: false,
  addonsElect: false,
  workers: snapshot.objects
    .filter((object) => isKind(object, "Node"))
    .map(({ metadata: { labels, name } }) => ({ name, zone: labels?.[zoneLabel] ?? "", capacity: {} })),
  hasStorage: true,
  hasStorageClasses: false,
  hasFastPulls: true,
  resources: resourcesFor([...snapshot.objects, ...applied]),
  programs: [],
  // The file cannot show the exemptions of the real API server.
  disabledAdmissionPlugins: ["PodSecurity"],
  // A snapshot does not show the kubelets' settings, and its pods have been admitted.
  nodeLimits: {
    volumesPerNode_max: 127,
    evictionSoft_bytes: 0,
    isReliable: true,
    allowedUnsafeSysctls: namespacedSysctls
  },
  epoch_ms: taken_ms,
  snapshot
})

const manifestsBeside = (state: ClusterState, standIns: NumberedStandIns, { namespace = "default" }: Options) => {
  const parts = readParts(state.manifestPaths, { namespace })
  const problem = parts.find((part) => part.problem !== undefined)?.problem
  if (problem !== undefined) throw problem
  const written = forApply(parts.flatMap(({ manifests }) => manifests).filter(({ object }) => !isStored(object)))
  const masked = written.map((manifest) => ({ ...manifest, object: standIns.applyTo(manifest.object) }))
  return masked.map((manifest) => placedLater(manifest, masked, namespace))
}

interface Store {
  /** Returns the objects as the simulated API server could have stored them. */
  readonly store: (some: ReadonlyArray<Found>) => ReadonlyArray<ApiObject>
  /** These two grow with each call of `store`, and have only objects of the deciding resources. */
  readonly problems: ReadonlyMap<ApiObject, string>
  readonly unknown: ReadonlyArray<{ readonly object: ApiObject; readonly field: string }>
}

/** Source: kubernetes v1.36, cmd/kubeadm/app/constants/constants.go. */
const showsKubeadm = ({ object: { metadata }, resource }: Found): boolean => {
  if (metadata.namespace !== "kube-system") return false
  if (resource === "configmaps") return metadata.name === "kubeadm-config"
  return (
    resource === "pods" &&
    Object.keys(metadata.annotations ?? {}).some((key) => key.startsWith("kubeadm.kubernetes.io/"))
  )
}

/** The annotation for the Nodes, if the input shows what has installed them. */
const installerOf = (found: ReadonlyArray<Found>): string | undefined =>
  found.some(showsKubeadm) ? kubeadmKey : undefined

/** kubeadm has not annotated its Nodes since 1.34. So the Nodes get a mark if other objects show kubeadm. */
const withInstaller = (object: ApiObject, key: string | undefined): ApiObject => {
  if (key === undefined || object.kind !== "Node") return object
  return { ...object, metadata: { ...object.metadata, annotations: { ...object.metadata.annotations, [key]: "true" } } }
}

const storeFor = (found: ReadonlyArray<Found>, standIns: NumberedStandIns, times: Times, release?: string): Store => {
  const problems = new Map<ApiObject, string>()
  const unknown: Array<Store["unknown"][number]> = []
  const installer = installerOf(found)
  const store: Store["store"] = (some) =>
    some.flatMap(({ object: given, resource }) => {
      const named = { ...given, kind: builtInKind(resource)?.kind ?? given.kind } as ApiObject
      const masked = standIns.applyTo(withOperator(withInstaller(named, installer), resource))
      const { object, problem, unknownFields = [] } = asStored({ resource, object: masked }, times, release)
      if (decidingResources.includes(resource)) {
        if (problem !== undefined) problems.set(object ?? named, problem)
        for (const field of unknownFields) unknown.push({ object: object ?? named, field })
      }
      return object ?? []
    })
  return { store, problems, unknown }
}

const keptBy = ({ keepContents, secretValues }: Options): ReadonlyArray<Contents> => {
  if (secretValues === true) return ["ConfigMap", "env", "Secret"]
  return keepContents === true ? ["ConfigMap", "env"] : []
}

const needs = ({ spec }: Pod, resource: string): boolean =>
  resource === "serviceaccounts" || referencesOf(spec).some((reference) => reference.resource === resource)

/**
 * Returns the coverage without the namespaces whose ConfigMaps, Secrets or ServiceAccounts a dump leaves out, as a
 * support bundle may. Ready pods show that: they need such objects in several namespaces of which the dump has none.
 */
const trustedCoverage = (state: ClusterState, objects: ReadonlyArray<ApiObject>): ClusterState["covers"] => {
  const pods = objects.filter((object) => isKind(object, "Pod")).filter(isReady)
  const leftOut = ["configmaps", "secrets", "serviceaccounts"].flatMap((resource) => {
    const own = state.found.filter((found) => found.resource === resource)
    const listed = new Set(own.map(({ object }) => object.metadata.namespace ?? "default"))
    const namespaces = new Set(pods.filter((pod) => needs(pod, resource)).map(({ metadata }) => metadata.namespace))
    const unlisted = [...namespaces].filter((namespace) => !listed.has(namespace))
    return state.isDump && unlisted.length > 1 ? unlisted.map((namespace) => `${resource}/${namespace}`) : []
  })
  return (resource, namespace) => state.covers(resource, namespace) && !leftOut.includes(`${resource}/${namespace}`)
}

const load = (state: ClusterState, found: ReadonlyArray<Found>, options: Options): LoadedSnapshot => {
  const times = timesOf(state)
  const release = releaseOfSnapshot(state, found, options)
  const standIns = new NumberedStandIns(keptBy(options))
  const { problems, store, unknown } = storeFor(found, standIns, times, release.topology.kubernetes)
  const configurations = store(found.flatMap(asConfiguration))
  const isRestored = ({ resource }: Found): boolean =>
    options.isLean === true
      ? decidingResources.includes(resource) || (resource === "services" && configurations.length > 0)
      : !neverRestored.has(resource) && !configuresAdmission.test(resource)
  const all = withResolvedReferences(store(found.filter(isRestored)))
  const covers = trustedCoverage(state, all)
  const definitions = all.filter(isDefinition)
  const nodes = new Set(all.filter((object) => isKind(object, "Node")).map(keyOf))
  const given = all
    .filter(({ apiVersion, kind }) => locate(apiVersion, kind, definitions) !== undefined)
    .filter((object) => !isKind(object, "Pod") || !isOver(object) || nodes.has(object.spec.nodeName ?? ""))
  const supplied = store([...absentNodes(given), ...suppliedFor(given, covers)])
  const manifests = manifestsBeside(state, standIns, options)
  const beside = manifests.map(({ object }) => object as unknown as ApiObject)
  const applied = beside.filter(isWebhookConfiguration)
  const latest = new Map([...configurations, ...applied].map((object) => [nameOf(object), object]))
  const { played, services } = webhooksOf(configurations, given, covers)
  const needed = given.filter((object) => !options.isLean || object.kind !== "Service" || services.has(keyOf(object)))
  const objects = withRevisions(withProvisioners([...needed, ...supplied, ...played])).toSorted(
    (a, b) => rankOf(a) - rankOf(b)
  )

  const pods = objects.filter((object) => isKind(object, "Pod")).filter(isActive)
  const namespaces = [...new Set(pods.map(({ metadata }) => metadata.namespace))]
  const complete = ["configmaps", "secrets"].flatMap((resource) =>
    namespaces.filter((namespace) => covers(resource, namespace)).map((namespace) => `${resource}/${namespace}`)
  )
  const subjectOf = subjectsIn(objects)
  const unmodelled = new Map([
    ...pods.flatMap((pod) => {
      const why = whyUnmodelled(pod, covers, release.topology.kubernetes)
      return why === undefined ? [] : [[subjectOf(pod), why] as const]
    }),
    ...[...problems].map(
      ([object, problem]) => [subjectOf(object), `the API server would refuse it: ${problem}`] as const
    ),
    ...unknownRemovals(found, beside, (one) => asStored(one, times, release.topology.kubernetes).object)
  ])
  const snapshot = { objects, complete }
  const dropped = unknown.map(({ field, object }) => ({ subject: subjectOf(object), field }))
  const ofRelease = releaseAssumptions(release, found, dropped)
  const ofMoments = momentGaps(state, decidingResources)
  return {
    topology: { ...topologyOf(snapshot, times, beside), ...release.topology },
    manifests,
    unplayed: found
      .map(({ object }) => object)
      .filter(({ kind }) => ["Service", "NodePool", "MachineDrainRule"].includes(kind)),
    webhooks: webhooksOf([...latest.values()], given, covers).all,
    assumptions: assumptionsOf(snapshot, times.taken_ms, configurations.length > 0 || coversWebhooks(covers)),
    gaps: [
      ...ofRelease.gaps,
      ...ofMoments,
      ...coverageGaps(given, supplied, covers, state.takesCovers),
      ...damageGaps(state)
    ],
    caveat: release.caveat,
    unmodelled,
    notes: [...release.notes, ...ofRelease.notes, ...state.notes]
  }
}

/** Undefined if the paths are no snapshot: they have no exported pod whose Node is known. Rejects with BadInput. */
export const loadSnapshot = async (
  paths: ReadonlyArray<string>,
  options: Options = {}
): Promise<LoadedSnapshot | undefined> => {
  const state = await readClusterState(paths, options.covers, options.onProgress)
  if (state === undefined) return undefined
  const placed = state.found.flatMap(({ object, resource }) =>
    resource === "pods" && fieldOf(object, "status.phase") !== undefined ? [fieldOf(object, "spec.nodeName")] : []
  )
  const nodesIn = (found: ReadonlyArray<Found>): ReadonlySet<unknown> =>
    new Set(found.filter(({ resource }) => resource === "nodes").map(({ object }) => object.metadata.name))
  const own = nodesIn(state.found)
  const described = placed.length === 0 ? [] : describedNodes(options.cluster)
  const found = [...state.found, ...described.filter(({ object }) => !own.has(object.metadata.name))]
  const nodes = nodesIn(found)
  if (!placed.some((node) => nodes.has(node))) {
    if (state.isDump) return undefined
    const lacks = placed.length === 0 ? "has no pod" : "lacks the Nodes of its pods; give them with --cluster"
    throw new BadInput({ message: `${paths.map(fileName).join(", ")} ${lacks}` })
  }
  refuseLarge(found)
  return load(state, options.isLean === true ? withoutIdleFinishedPods(found) : found, options)
}
