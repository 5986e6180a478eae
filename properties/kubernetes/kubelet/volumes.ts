/**
 * The content of a pod's projected files, a Node's volumesInUse, and its volume limit.
 * Source: pkg/volume/{configmap,secret,downwardapi,projected}, pkg/fieldpath, v1.36; volumesInUse in
 * pkg/kubelet/volumemanager; pkg/volume/csi/nodeinfomanager.
 */
import type { Objects } from "#model/kinds.ts"
import { ownValue } from "#model/objects/own.ts"
import type { Pod } from "#model/objects/pod.ts"
import { claimsOf, contentOf, driver } from "#model/objects/volume-constants.ts"
import { isOver } from "#model/pod/phase.ts"
import { isNodeReady, isRunning } from "#properties/kubernetes/kubelet/facts.ts"
import { csiNodeDeleted } from "#properties/framework/exemptions.ts"
import type { History } from "#properties/framework/history.ts"
import { refOfKey } from "#properties/framework/object-ref.ts"
import { about, always, type Context, eventually, type LineOf, type Property } from "#properties/framework/property.ts"

type Files = Readonly<Record<string, string>>
type Volume = NonNullable<Pod["spec"]["volumes"]>[number]
type Source = NonNullable<NonNullable<Volume["projected"]>["sources"]>[number]

const sourcesOf = ({ configMap, downwardAPI, projected, secret }: Volume): ReadonlyArray<Source> =>
  secret !== undefined ? [{ secret: { ...secret, name: secret.secretName ?? "" } }] : projected?.sources
  ?? (configMap !== undefined ? [{ configMap }] : downwardAPI !== undefined ? [{ downwardAPI }] : [])

const formatMap = (texts: Files = {}): string =>
  Object.keys(texts).toSorted().map((key) => `${key}="${texts[key]}"`).join("\n")
/** The value of a downward API field. Undefined for paths that the simulated users do not use. */
const fieldOf = ({ metadata, spec }: Pod, path = ""): string | undefined => {
  const [, kind, key = ""] = /^metadata\.(labels|annotations)\['(.*)'\]$/.exec(path) ?? []
  if (kind !== undefined) return ownValue(metadata[kind as "labels" | "annotations"], key!) ?? ""
  switch (path) {
    case "metadata.name": return metadata.name
    case "metadata.namespace": return metadata.namespace
    case "metadata.uid": return metadata.uid
    case "metadata.labels": return formatMap(metadata.labels)
    case "metadata.annotations": return formatMap(metadata.annotations)
    case "spec.nodeName": return spec.nodeName ?? ""
    default: return undefined
  }
}

/** The files that one source yields for a given version of the pod and of the ConfigMap or Secret. */
const filesOf = (pod: Pod, { configMap, downwardAPI, secret }: Source, data: Files): Files => {
  if (downwardAPI !== undefined) {
    return Object.fromEntries((downwardAPI.items ?? []).map(({ fieldRef, path }) =>
      [path, fieldOf(pod, fieldRef?.fieldPath) ?? ""]))
  }
  const selection = configMap ?? secret
  if (selection === undefined) return {}
  const { items = [] } = selection
  return items.length === 0 ? data : Object.fromEntries(items.flatMap(({ key, path }) =>
    ownValue(data, key) === undefined ? [] : [[path, data[key]!]]))
}

const sourcesIn = ({ podUid, volume }: LineOf<"files.read">["event"], { now }: Context): ReadonlyArray<Source> =>
  now.pods.known(podUid)?.spec.volumes?.flatMap((one) => one.name === volume ? sourcesOf(one) : []) ?? []
const decode = (files: Files = {}): Files =>
  Object.fromEntries(Object.entries(files).map(([key, base64]) => [key, atob(base64)]))
/** The data of each version of the source's object. */
const versionsOf = ({ configMap, secret }: Source, namespace: string, { now }: Context): ReadonlyArray<Files> =>
  secret !== undefined
    ? Array.from(now.secrets.history(`${namespace}/${secret.name}`), ({ object }) => decode(object?.data))
    : Array.from(now.configmaps.history(`${namespace}/${configMap?.name}`),
      ({ object }) => ({ ...object?.data, ...decode(object?.binaryData) }))
const namespaceOf = ({ podUid }: LineOf<"files.read">["event"], { now }: Context): string =>
  now.pods.known(podUid)!.metadata.namespace

/** For each source, the data that the kubelet can have read. A missing object has none. */
const possibleData = (event: LineOf<"files.read">["event"], context: Context): ReadonlyArray<ReadonlyArray<Files>> => {
  const namespace = namespaceOf(event, context)
  return sourcesIn(event, context).map((source) => [...versionsOf(source, namespace, context), {}])
}

const combinations_max = 1_000 // ASSUMED: nine objects that never change.

const hasTooManyCombinations = (choices: ReadonlyArray<ReadonlyArray<Files>>): boolean => {
  const ofObjects = choices.filter((versions) => versions.length > 1)
  const count = ofObjects.reduce((product, versions) => product * versions.length, 1)
  return ofObjects.length > 1 && count > combinations_max
}

/** Yields every way to take one item from each list. */
function* combinationsOf<T>(lists: ReadonlyArray<ReadonlyArray<T>>): Generator<ReadonlyArray<T>> {
  const [first, ...others] = lists
  if (first === undefined) return yield []
  for (const rest of combinationsOf(others)) {
    for (const item of first) yield [item, ...rest]
  }
}

/** A kubelet reads each source at a different time, so it may combine any of their versions. */
const filesMatchSources = always({
  id: "kubelet.projected-files-correct", needs: ["pods", "configmaps"], optional: ["secrets"],
  says: "a pod's projected files match some version of its ConfigMap or Secret and of the pod itself",
  each: "files.read", while: (event, context) => sourcesIn(event, context).length > 0,
  unless: [{ name: "several-objects", reason: "The versions of a volume's sources have too many combinations to try.",
    when: (event, context) => hasTooManyCombinations(possibleData(event, context)) }],
  check: (event, context) => {
    const sources = sourcesIn(event, context)
    const pods = context.now.pods.versions(event.podUid).flatMap(({ object }) => object ?? [])
    const filesAt = (pod: Pod, data: ReadonlyArray<Files>): Files =>
      Object.assign({}, ...sources.map((source, index) => filesOf(pod, source, data[index]!)))
    const explains = (data: ReadonlyArray<Files>): boolean =>
      pods.some((pod) => contentOf(filesAt(pod, data)) === event.content)
    return combinationsOf(possibleData(event, context)).some(explains)
      || `read ${event.content} in volume ${event.volume} of pod ${event.podUid}; no version of its sources has that`
  }
})

const usesNoMore = eventually({
  id: "kubelet.volumes-in-use-converges", needs: ["pods", "processes"],
  says: "at quiescence a Node has entries in volumesInUse only if one of its unfinished pods has a claim",
  each: "nodes",
  while: ({ metadata, status: { volumesInUse = [] } }, { history }) =>
    volumesInUse.length > 0 && isRunning(history, `kubelet/${metadata.name}`),
  check: ({ metadata, status }, { now }) =>
    now.pods.by("node", metadata.name).some((pod) => !isOver(pod) && claimsOf(pod).length > 0)
    || `has no pod with a claim, but its volumesInUse lists ${status.volumesInUse!.join(", ")}`
})

/** The Node's CSINode, or the last version of one that was deleted since the kubelet started. */
const publishedCsiNode = ({ now, processes }: History, name: string): Objects["csinodes"] | undefined => {
  const [last, before] = now.csinodes.history(name)
  const isDeletedSinceStart = last !== undefined && last.seq > processes.get(`kubelet/${name}`)!.started
  return last?.object ?? (isDeletedSinceStart ? before?.object : undefined)
}

/** Once any volume has been created, every node is expected to have the CSI driver. */
const publishesVolumeLimit = eventually("kubelet.csi-node-limit-published",
  "at quiescence each node with a CSI driver publishes its volume limit", [], (history, _, exempted) => {
    let hasVolumes = false
    return {
      line: () => void (hasVolumes = true),
      holds: () => {
        const names = history.now.nodes.all().map(({ metadata }) => metadata.name)
          .filter((name) => hasVolumes && isNodeReady(history, name) && isRunning(history, `kubelet/${name}`))
        const { volumesPerNode_max } = history.nodeLimits
        for (const name of names) {
          const count = publishedCsiNode(history, name)?.spec.drivers
            ?.find((one) => one.name === driver && one.nodeID === name)?.allocatable?.count
          if (count !== volumesPerNode_max) {
            return about([refOfKey("Node", name)],
              `Node ${name} has a CSI volume limit of ${count}; expected ${volumesPerNode_max}`)
          }
        }
        const deleted = names.filter((name) => history.now.csinodes.named(name) === undefined)
        deleted.forEach(() => exempted?.(csiNodeDeleted))
        return names.length - deleted.length
      }
    }
  }, ["volume.created"])

export const volumes: ReadonlyArray<Property> = [
  filesMatchSources, usesNoMore, publishesVolumeLimit
]
