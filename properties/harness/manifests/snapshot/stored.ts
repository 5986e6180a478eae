/** Turns an object of a file into one that the simulated API server could have stored. */
import { createHash } from "node:crypto"
import { isIP } from "node:net"
import { Struct } from "effect"
import { bodyOf } from "#impl/api-server/body.ts"
import { builtIn, defaulted, prepareForUpdate } from "#impl/api-server/registry.ts"
import { readyConditions } from "#impl/cluster/snapshot/successor.ts"
import { type ApiObject, apiVersionOf, type GivenObject, isKind, type Objects, type Resource } from "#model/kinds.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { timeOf } from "#model/objects/time.ts"
import { bindCompleted } from "#model/objects/volume-constants.ts"
import type { Found } from "#harness/manifests/snapshot/read.ts"
import { decodeBody } from "#impl/api-server/decode.ts"

/** The Unix times of a snapshot. An object without a creationTimestamp is as old as the oldest. */
export interface Times {
  readonly oldest_ms: number
  readonly taken_ms: number
}

/** The uid of an object that the file lacks, or that it has without one. */
export const uidFor = (identity: string): string =>
  createHash("sha256")
    .update(identity)
    .digest("hex")
    .replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/, "$1-$2-4$3-8$4-$5")

/** A redactor may have replaced the addresses, and then no write of the status would be valid. */
const withValidAddresses = (pod: Pod): Pod => {
  const { hostIP, hostIPs = [], podIP, podIPs = [] } = pod.status
  const addresses = [hostIP, podIP, ...[...hostIPs, ...podIPs].map(({ ip }) => ip)]
  const phase = pod.status.phase ?? "Pending"
  if (addresses.every((address) => address === undefined || isIP(address) !== 0)) {
    const ips = podIP !== undefined && podIPs.length === 0 ? { podIPs: [{ ip: podIP }] } : {}
    return { ...pod, status: { ...pod.status, ...ips, phase } }
  }
  const ip = `10.${createHash("sha256").update(pod.metadata.uid).digest().subarray(0, 3).join(".")}`
  const status = Struct.omit(pod.status, ["hostIP", "hostIPs"])
  return { ...pod, status: { ...status, phase, podIP: ip, podIPs: [{ ip }] } }
}

/** A Node without conditions is taken as ready. Its images and addresses decide nothing. */
const trimmedNode = (node: Node): Node => {
  const { allocatable, capacity = allocatable, conditions = [] } = node.status
  const hasReady = conditions.some(({ type }) => type === "Ready")
  return {
    ...node,
    spec: Struct.omit(node.spec, ["podCIDR", "podCIDRs"]),
    status: {
      ...Struct.omit(node.status, ["images", "volumesAttached", "volumesInUse"]),
      ...(capacity && { capacity, allocatable: allocatable ?? capacity }),
      conditions: hasReady ? conditions : [...conditions, ...readyConditions!]
    }
  }
}

/**
 * A running Job keeps running, however long the simulated upgrade takes. Without the selector that a shortened file has
 * left out, its controller would release each pod and create another.
 */
const runningJob = (job: Objects["jobs"]): ApiObject => {
  const spec = Struct.omit(job.spec, ["activeDeadlineSeconds"])
  if (spec.selector !== undefined) return { ...job, spec }
  const { labels = { "job-name": job.metadata.name } } = spec.template.metadata
  const template = { ...spec.template, metadata: { ...spec.template.metadata, labels } }
  return { ...job, spec: { ...spec, selector: { matchLabels: labels }, template } }
}

const adapted = (object: ApiObject): ApiObject => {
  if (isKind(object, "Pod")) return withValidAddresses(object)
  if (isKind(object, "Node")) return trimmedNode(object)
  if (isKind(object, "ReplicaSet")) {
    // Without the labels that a shortened file has left out, its Deployment would release it.
    const { labels = object.spec.template.metadata.labels ?? {} } = object.metadata
    return { ...object, metadata: { ...object.metadata, labels } }
  }
  if (isKind(object, "Job")) return runningJob(object)
  if (!isKind(object, "PersistentVolumeClaim") || object.status.phase !== "Bound") return object
  const annotations = { [bindCompleted]: "yes", ...object.metadata.annotations }
  return { ...object, metadata: { ...object.metadata, annotations } }
}

export interface Stored {
  /** Absent if the object cannot be decoded. */
  readonly object?: ApiObject
  /** Why the API server would refuse it. */
  readonly problem?: string | undefined
  /** The fields of its spec that the release lacks, and that were therefore dropped. */
  readonly unknownFields?: ReadonlyArray<string>
}

const decoded = ({ object, resource }: Found, { oldest_ms }: Times, release?: string): Stored => {
  const kind = builtInKind(resource)
  if (kind === undefined) return { object }
  const { creationTimestamp, generation, name, namespace, uid } = object.metadata
  const metadata = {
    ...object.metadata,
    namespace: kind.namespaced ? namespace || "default" : undefined,
    uid: uid ?? uidFor(`${resource}/${namespace}/${name}`),
    resourceVersion: "1",
    generation: generation ?? (kind.generations === "given" ? undefined : 1),
    creationTimestamp: creationTimestamp ?? timeOf(oldest_ms)
  }
  const served = builtIn(resource as Resource, release)
  const { kind: form } = served
  // The beta versions of the other kinds have the fields of today's.
  const converted = resource === "horizontalpodautoscalers" ? bodyOf<object>(form, { ...object, metadata }) : undefined
  const given = converted?.type === "body" ? converted.object : { ...object, metadata }
  const named = { ...given, apiVersion: apiVersionOf(kind), kind: kind.kind }
  // A field of a wrong type is left out. In a status it decides little, and a redactor may have written it.
  const body = decodeBody(form.schema, named, undefined, release)
  const problem = body.wrong && decodeBody(form.schema, { ...named, status: undefined }).wrong
  const unknownFields = body.unknown.filter((field) => field.startsWith("spec."))
  return { object: adapted(defaulted(served, body.object as GivenObject)), problem, unknownFields }
}

/** The controllers and the drain write to these, or create pods from them. */
const validated: ReadonlySet<string> = new Set(
  "pods nodes replicasets deployments statefulsets daemonsets jobs poddisruptionbudgets".split(" ")
)

export const asStored = (found: Found, times: Times, release?: string): Stored => {
  try {
    const stored = decoded(found, times, release)
    const { object } = stored
    if (object === undefined || !validated.has(found.resource)) return stored
    // Only its status is written, and the template of an old Job lacks today's labels.
    const parts = found.resource === "jobs" ? (["status"] as const) : ([undefined, "status"] as const)
    const served = builtIn(found.resource as Resource, release)
    const refusal = parts
      .map((part) => prepareForUpdate(served, object, object, part, times.taken_ms))
      .find(({ type }) => type === "refused")
    return refusal?.type === "refused" ? { ...stored, problem: refusal.status.message } : stored
  } catch (error) {
    if (!(error instanceof TypeError)) throw error
    return { problem: "it lacks a field that every stored object of its kind has" }
  }
}
