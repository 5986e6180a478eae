/** The steps and objects from which sessions are written. Objects are plain JSON, since some must be invalid. */
import * as fc from "fast-check"
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"
import { containerOf, type Program } from "#model/objects/programs.ts"
import { logUniform } from "#harness/generate/numbers.ts"
import { namespace as usual, selectorLabel } from "#harness/generate/operations/objects.ts"
import type { Scene } from "#harness/generate/operations/operation-kind.ts"

export type Steps = ReadonlyArray<SessionStep>
/** Generators of steps, by topic. */
export type Sessions = Readonly<Record<string, (scene: Scene) => fc.Arbitrary<Steps>>>
export type Fields = Readonly<Record<string, unknown>>

const step = (verb: string, resource: string, rest: Fields): SessionStep => ({
  request: { verb, resource, ...{ namespace: builtInKind(resource)?.namespaced === false ? "" : usual }, ...rest }
})
/** `options` are further fields of the request, such as its namespace or subresource. */
export const create = (resource: string, object: unknown, options: Fields = {}): SessionStep =>
  step("create", resource, { object, ...options })
export const update = (resource: string, name: string, object: unknown, options: Fields = {}): SessionStep =>
  step("update", resource, { name, object, ...options })
export const patch = (resource: string, name: string, changes: object, options: Fields = {}): SessionStep =>
  step("patch", resource, { name, patch: changes, ...options })
export const remove = (resource: string, name: string, options: Fields = {}): SessionStep =>
  step("delete", resource, { name, ...options })
export const removeAll = (resource: string, options: Fields): SessionStep => step("deletecollection", resource, options)
export const get = (resource: string, name: string, options: Fields = {}): SessionStep =>
  step("get", resource, { name, ...options })
export const list = (resource: string, options: Fields = {}): SessionStep => step("list", resource, options)
export const watch = (resource: string, options: Fields = {}): SessionStep => step("watch", resource, options)
export const evict = (name: string, deleteOptions: Fields = {}, options: Fields = {}): SessionStep =>
  create("pods", { metadata: { name }, deleteOptions }, { name, subresource: "eviction", ...options })
export const bind = (name: string, binding: Fields, options: Fields = {}): SessionStep =>
  create("pods", binding, { name, subresource: "binding", ...options })

export const after = (after_ms: number, one: SessionStep): SessionStep => ({ ...one, after_ms })
export const kept = (as: string, one: SessionStep): SessionStep => ({ ...one, as })
export const invalid = (one: SessionStep): SessionStep => ({ ...one, isInvalid: true })
/** Lists a workload's pods, so that later steps can name "{{pods.items.0.metadata.name}}". */
export const podsOf = (name: string): SessionStep =>
  kept("pods", list("pods", { labelSelector: `${selectorLabel}=${name}` }))
export const nthPod = (index: number): string => `{{pods.items.${index}.metadata.name}}`

export const strategic = { type: "strategic" }
export const jsonPatch = { type: "json" }
/** These two patches apply only to a Node that has no other taint, so that they never undo a controller's. */
export const taint = (node: string, one: Fields): SessionStep => patch("nodes", node,
  [{ op: "test", path: "/spec/taints", value: null }, { op: "add", path: "/spec/taints", value: [one] }], jsonPatch)
export const untaint = (node: string, one: Fields): SessionStep => patch("nodes", node,
  [{ op: "test", path: "/spec/taints", value: [one] }, { op: "remove", path: "/spec/taints" }], jsonPatch)
export const held = { finalizers: ["plimsoll.test/held"] }
export const released = { metadata: { finalizers: null } }

export const named = (name: string, rest: Fields = {}, metadata: Fields = {}): Fields =>
  ({ metadata: { name, ...metadata }, ...rest })
export const labelled = (name: string): Fields => ({ [selectorLabel]: name })
export const container = (rest: Fields = {}, program: Program = { kind: "server" }): Fields =>
  ({ name: "main", ...containerOf(program), ...rest })
/** A short grace period, so that a session's deletions end while it lasts. */
export const podSpecWith = (rest: Fields = {}, main: Fields = container()): Fields =>
  ({ containers: [main], terminationGracePeriodSeconds: 2, ...rest })
export const createPod = (name: string, spec: Fields = podSpecWith(), metadata: Fields = {}, options: Fields = {}
): SessionStep => create("pods", named(name, { spec }, metadata), options)
/** A ReplicaSet, Deployment, StatefulSet or DaemonSet. */
export const workload = (name: string, rest: Fields, spec: Fields = podSpecWith(), metadata: Fields = {}): Fields =>
  named(name, { spec: { selector: { matchLabels: labelled(name) },
    template: { metadata: { labels: labelled(name), ...metadata }, spec }, ...rest } })
/** A reference to the object that a step kept under this name. */
export const ownerReference = (name: string, rest: Fields = {}): Fields => ({
  apiVersion: `{{${name}.apiVersion}}`, kind: `{{${name}.kind}}`, name: `{{${name}.metadata.name}}`,
  uid: `{{${name}.metadata.uid}}`, ...rest
})

/** The time between two steps: usually the cluster has reacted to the first one, and sometimes it is still reacting. */
export const pause: fc.Arbitrary<number> = fc.oneof({ weight: 3, arbitrary: fc.integer({ min: 4_000, max: 8_000 }) },
  { weight: 1, arbitrary: logUniform(1, 4_000) })
/** A session of fixed steps, with a pause before each group but the first. */
export const inStages = (...stages: ReadonlyArray<Steps>): fc.Arbitrary<Steps> =>
  fc.tuple(...stages.map(() => pause)).map((pauses) => stages.flatMap((stage, i) =>
    stage.map((one, j) => i > 0 && j === 0 ? after(pauses[i]! + (one.after_ms ?? 0), one) : one)))
/** `first`, and then most of the independent steps in any order. */
export const inAnyOrder = (first: Steps, rest: Steps): fc.Arbitrary<Steps> =>
  fc.shuffledSubarray([...rest], { minLength: Math.ceil(rest.length / 2) }).map((some) => [...first, ...some])
export const nodesOf = ({ topology }: Scene): fc.Arbitrary<readonly [string, string]> =>
  fc.shuffledSubarray(topology.workers.map(({ name }) => name), { minLength: topology.workers.length })
    .map((names) => [names[0]!, names.at(-1)!])
