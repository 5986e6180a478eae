/** storage/local: the volumes that a pod's containers share, and how soon projected files follow their objects. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { containerNamed } from "#model/objects/pod/roles.ts"
import { contentOf } from "#model/objects/volume-constants.ts"
import { committed } from "#properties/framework/history.ts"
import {
  about, always, leadsTo, type Obligation, type Property, satisfied, sometimes
} from "#properties/framework/property.ts"

const onlyItsPod = always("storage.empty-dir-isolated", "no pod reads what another pod wrote to its emptyDir volume",
  [], () => {
    const owners = new Map<string, string>()
    return ({ entity, event }) => {
      if (event.type === "directory.lost") owners.delete(entity)
      if (event.type !== "directory.written" && event.type !== "directory.read") return undefined
      if (!entity.includes(":pods/")) return undefined
      const owner = owners.get(entity)
      if (owner === undefined) owners.set(entity, event.podUid)
      return owner === undefined || owner === event.podUid ? satisfied
        : `container ${event.container} of pod ${event.podUid} used ${entity}, which belongs to pod ${owner}`
    }
  }, ["directory."])

/** The container's emptyDir mounts. */
const directoriesOf = ({ spec }: Pod, container: string): ReadonlyArray<string> =>
  (containerNamed(spec, container)?.volumeMounts ?? []).map(({ name }) => name)
    .filter((mount) => spec.volumes?.some(({ emptyDir, name }) => name === mount && emptyDir !== undefined))

/** A program accesses its volumes at the instant of its start, unless it exits at that instant. */
const usesItsOwn = always("storage.local-volumes-present-at-start",
  "before any fault, a program finds its pod's emptyDir volumes when it starts", [], ({ faultFree, now }) => {
    const writers = new Set<string>()
    const open = new Map<string, { readonly at_ms: number; readonly podUid: string; readonly pending: Set<string> }>()
    return ({ at_ms, entity, event }) => {
      if (!faultFree.isSinceStart) return undefined
      let checked = 0
      for (const [id, one] of open) {
        if (one.at_ms === at_ms) continue
        open.delete(id)
        if (one.pending.size > 0) return about([now.pods.known(one.podUid)],
          `container ${id} started but has not ${[...one.pending].join(", ")}`)
        checked++
      }
      if (event.type === "container.created" && event.program.write_ms !== undefined) writers.add(entity)
      else if (event.type === "container.exited") open.delete(entity)
      else if (event.type === "directory.read") open.get(event.container)?.pending.delete(`read ${event.volume}`)
      else if (event.type === "directory.written") open.get(event.container)?.pending.delete(`written ${event.volume}`)
      else if (event.type === "container.started" && event.portTaken === undefined) {
        const pod = now.pods.known(event.podUid)
        const names = pod === undefined ? [] : directoriesOf(pod, event.name)
        if (names.length > 0) open.set(entity, { at_ms, podUid: event.podUid,
          pending: new Set(names.flatMap((name) =>
          writers.has(entity) ? [`read ${name}`, `written ${name}`] : [`read ${name}`])) })
      }
      return checked
    }
  }, ["container.created", "container.started", "container.exited", "directory.", "leases."], { renewals: "ticks" })

const endsWithItsProgram =
  always("storage.no-write-after-exit", "a container that has exited writes to no local volume",
  [], () => {
    const ended = new Set<string>()
    return ({ entity, event }) => {
      if (event.type === "container.exited") ended.add(entity)
      return event.type !== "directory.written" ? undefined
        : ended.has(event.container) ? `container ${event.container} wrote to ${entity} after it exited` : satisfied
    }
  }, ["container.exited", "directory.written"])

/** A pod is synced every 60 to 90 s, and its program reads every 15 s. A restarted kubelet writes at once. */
const follow_ms = 300_000 // ASSUMED: allows for an API server outage.

const filesFollow = leadsTo("storage.config-map-update-propagates",
  "a ready pod eventually reads the current content of its ConfigMap", [], ({ containers, now, programs }) => {
    const open = new Map<string, Obligation>()
    /** By pod and volume: what each of the pod's containers has read. */
    const read = new Map<string, Map<string, string>>()
    const isBehind = (pod: Pod): boolean => pod.spec.volumes!.some(({ configMap, name }) => {
      // A volume that selects keys, or has binary ones, has different content.
      const source = configMap === undefined || configMap.items !== undefined ? undefined
        : now.configmaps.named(`${pod.metadata.namespace}/${configMap.name}`)
      const data = source?.binaryData === undefined ? source?.data : undefined
      const seen = read.get(`${pod.metadata.uid} ${name}`)
      // What an exited container read no longer counts. Only a program that keeps writing reads its files again.
      return data !== undefined && seen !== undefined && containers.ofUid(pod.metadata.uid)
        .filter((one) => programs.of(pod, containerNamed(pod.spec, one.name)!)?.write_ms !== undefined)
        .some(({ id }) => (seen.get(`${id} ${name}`) ?? contentOf(data)) !== contentOf(data))
    })
    return {
      line: (line) => {
        const { at_ms, entity, event, seq } = line
        const pod = committed(line, "pods")
        if (event.type === "files.read") {
          const key = `${event.podUid} ${event.volume}`
          read.set(key, (read.get(key) ?? new Map()).set(entity, event.content))
        } else if (pod?.type === "object.deleted") {
          for (const key of read.keys()) if (key.startsWith(pod.object.metadata.uid)) read.delete(key)
        } else if (committed(line, "configmaps") === undefined && pod === undefined) return 0
        let begun = 0
        for (const uid of new Set([...read.keys()].map((key) => key.split(" ")[0]!))) {
          const reader = now.pods.get(uid)
          const waits = reader !== undefined && !hasDeletionTimestamp(reader) && reader.status.phase === "Running"
            && reader.status.conditions?.some(({ status, type }) => type === "Ready" && status === "True") === true
            && isBehind(reader)
          if (!waits) open.delete(uid)
          else if (!open.has(uid)) {
            open.set(uid, { objects: [reader],
              entity: `Pod ${keyOf(reader)}`, since_ms: at_ms, seq, within_ms: follow_ms,
              detail: "a container still reads the earlier content of a ConfigMap" })
            begun++
          }
        }
        for (const uid of open.keys()) if (now.pods.get(uid) === undefined) open.delete(uid)
        return begun
      },
      open: () => open.values()
    }
  }, ["files.read", "configmaps.", "pods."], { within: follow_ms })

export const local: ReadonlyArray<Property> = [
  onlyItsPod, usesItsOwn, endsWithItsProgram, filesFollow,
  sometimes("storage.empty-dir-shared", "a container reads what another container of its pod wrote", () => {
    const last = new Map<string, string>()
    return ({ entity, event }) => {
      const before = last.get(entity)
      if (event.type === "directory.written") last.set(entity, event.container)
      return event.type === "directory.read" && event.records > 0 && before !== event.container
    }
  }, ["directory."]),
  sometimes("storage.config-map-update-read",
    "a container reads changed files in a ConfigMap, downward API or projected volume",
    () => {
    const readers = new Set<string>()
    return ({ entity, event }) => event.type === "files.read" && readers.size === readers.add(entity).size
  }, ["files.read"])
]
