/**
 * The commits of a real cluster. Plimsoll watches all keys on each etcd member, and the first to show a revision
 * defines it. The API server stores JSON, and with each change the request that caused it
 * (adapters/go/api-server/origins.go).
 */
import { compactionKey, keyFor } from "#impl/api-server/codec.ts"
import type { ClientFrame } from "#impl/ports/api.ts"
import { externalWriter } from "#model/events/api-server.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import { builtInResourceOf } from "#model/kinds/catalogue.ts"
import { parseExactJson } from "#model/objects/large-integers.ts"
import type { KeyChange, MemberOutput } from "#harness/generate/member-output.ts"
import { methodOf, type WatchResponse } from "#harness/external/real-etcd/api.ts"
import type { GrpcClient } from "#harness/external/real-etcd/grpc.ts"

type Change = WatchResponse["events"][number]

export interface Watcher {
  readonly emit: (output: MemberOutput) => void
  /** False once the member's process has been killed. */
  readonly isCurrent: () => boolean
  readonly onEnd: () => void
}

const originKey = "/plimsoll/origin"
/** Has the changed object in the version that clients get, if it is stored in another one. */
const servedKey = "/plimsoll/served"
const nodePortsKey = "/registry/ranges/servicenodeports"
/** The API servers find each other by these keys, which hold objects that no client can read. */
const unserved = /^\/registry\/(masterleases|peerserverleases)\//
/** As a key and as the end of a range, this selects all keys. */
const all = "\0"

/** The Audit-ID of a request: its writer and its name, as in the event of a commit. */
export const originOf = ({
  id,
  request,
  sender,
  userAgent
}: Extract<ClientFrame, { readonly type: "request" }>): string =>
  JSON.stringify({
    writer: request.user === undefined ? userAgent : externalWriter + userAgent,
    ...(sender !== undefined && { request: `${sender}.${id}` })
  })

const valueAt = (key: string, changes: ReadonlyArray<Change>): string | undefined =>
  changes.find(({ kv }) => kv.key === key)?.kv.value

/** The API server gives its own requests a UUID. */
const originIn = (changes: ReadonlyArray<Change>): Pick<KeyChange, "request" | "writer"> => {
  const text = valueAt(originKey, changes)
  return text?.startsWith("{") === true ? (JSON.parse(text) as object) : {}
}

/** A custom resource is stored under /registry/GROUP/PLURAL. Undefined for a kind that the simulator does not have. */
const resourceOf = (key: string, { apiVersion, kind }: ApiObject): Resource | undefined => {
  const [, , group = "", plural] = key.split("/")
  const isCustom = apiVersion.startsWith(`${group}/`) && !/^api(extensions|registration)\.k8s\.io$/.test(group)
  return builtInResourceOf(apiVersion, kind) ?? (isCustom ? (`${plural}.${group}` as Resource) : undefined)
}

/** In the form of impl/api-server/services/node-ports.ts. Kubernetes stores one bit for each port, and no metadata. */
const nodePortsIn = (value: string): object => {
  const { data, range } = JSON.parse(value) as { readonly data: string | null; readonly range: string }
  const bits = [...BigInt(`0x0${Buffer.from(data ?? "", "base64").toString("hex")}`).toString(2)].toReversed()
  const ports = bits.flatMap((bit, offset) => (bit === "1" ? Number.parseInt(range) + offset : []))
  const metadata = { name: "servicenodeports", uid: "servicenodeports" }
  return { apiVersion: "v1", kind: "RangeAllocation", metadata, range, data: ports }
}

/** The API server stores a new claim without a phase, and applies the default when it reads the claim. */
const asRead = (object: ApiObject): object =>
  object.kind === "PersistentVolumeClaim"
    ? { ...object, status: { phase: "Pending", ...(object.status as object) } }
    : object

export class Commits {
  /** The newest one so far. A new etcd is at revision 1. */
  revision = 1
  /** Each is called after a commit. */
  readonly listeners: Array<() => void> = []
  /** By the key in etcd: the key that the simulator has for the object. */
  readonly #keys = new Map<string, string>()

  /** Follows one member until it ends the watch. */
  watch(grpc: GrpcClient, { emit, isCurrent, onEnd }: Watcher): void {
    const onResponse = ({ canceled, events }: WatchResponse): void => {
      if (canceled || !isCurrent()) return onEnd()
      for (const [revision, changes] of Map.groupBy(events, ({ kv }) => kv.modRevision)) {
        if (revision <= this.revision) continue
        this.revision = revision
        const origin = originIn(changes)
        const known = changes.flatMap((change) => this.#decode(change, valueAt(servedKey, changes)) ?? [])
        if (known.length > 0)
          emit({ type: "committed", revision, changes: known.map((one) => ({ ...one, ...origin })) })
      }
      for (const listener of this.listeners) listener()
    }
    const create = { id: 1, key: all, rangeEnd: all, startRevision: this.revision + 1 }
    grpc.stream(methodOf("watch"), onResponse, onEnd).send({ create })
  }

  #decode({ isDeletion, kv: { key: stored, value } }: Change, served: string | undefined): KeyChange | undefined {
    if (stored === compactionKey) return { key: stored, value: { revision: Number(value) } }
    if (stored === nodePortsKey) return { key: stored, value: nodePortsIn(value) }
    if (!stored.startsWith("/registry/") || unserved.test(stored)) return undefined
    if (isDeletion) {
      const key = this.#keys.get(stored)
      this.#keys.delete(stored)
      return key === undefined ? undefined : { key }
    }
    const object = parseExactJson(served ?? value) as ApiObject
    const resource = resourceOf(stored, object)
    if (resource === undefined) return undefined
    const key = keyFor(resource, object.metadata.namespace, object.metadata.name)
    this.#keys.set(stored, key)
    return { key, value: asRead(object) }
  }
}
