/**
 * Scope job-tracking: an Indexed Job of two pods, a pod that fails, and a controller that may crash between any two
 * writes.
 *
 * States: the pods, the status and the controller, charts of this scope: one state each, with the rest in the context.
 * Time:   none; a back-off only delays a replacement.
 * Errors: a write that conflicts is retried on the new version, which is one step here.
 * Source: job_controller.go trackJobStatusAndRemoveFinalizers, flushUncountedAndRemoveFinalizers, v1.36.
 *
 * A finished pod is listed in the Job's status, then its finalizer is removed, then it is counted. Only the committed
 * Job and the pods survive a crash. The controller observes pods through its informer, and waits until that reflects
 * its own creations and finalizer removals.
 */
import { assign, setup } from "xstate"
import type { At, Channel, Component, LocalStep, EventValue, Labels, Scope, Step } from "#model/cluster/scope.ts"
import { charts } from "#model/controllers/job.ts"
import { timeOf } from "#model/objects/time.ts"

interface Size {
  /** How often a pod may fail. */
  readonly failures: number
  readonly crashes: number
}
const indexes = [0, 1]
const name = "batch"
const time = timeOf(1_000)

type Is = "running" | "Succeeded" | "Failed" | "gone"
interface PodIs { readonly index: number; readonly is: Is }
interface Pods {
  readonly pods: ReadonlyArray<PodIs>
  readonly failures: number
}
type PodEvent =
  | { readonly type: "pod.made"; readonly index: number }
  | { readonly type: "pod.ended"; readonly id: number; readonly is: "Succeeded" | "Failed" }
  | { readonly type: "pod.released"; readonly id: number }

interface Status {
  readonly revision: number
  /** Pods that failed and are not counted yet. */
  readonly listed: ReadonlyArray<number>
  readonly completed: ReadonlyArray<number>
  readonly failed: number
  readonly isStarted: boolean
  readonly isMet: boolean
  readonly isComplete: boolean
}
const initialStatus: Status = { revision: 1, listed: [], completed: [], failed: 0, isStarted: false, isMet: false,
  isComplete: false }
type StatusEvent =
  | { readonly type: "status.started" | "status.met" | "status.completed" }
  | { readonly type: "status.succeeded"; readonly index: number }
  | { readonly type: "status.listed" | "status.counted"; readonly id: number }

const podsAt = (at: At): ReadonlyArray<PodIs> => (at("pods").context as Pods).pods
const seenAt = (at: At): ReadonlyArray<PodIs> => (at("controller").context as Seen).pods
const statusAt = (at: At): Status => at("status").context

/** The informer has observed every pod and every finalizer removal. */
const isInStep = (at: At): boolean => {
  const [pods, seen] = [podsAt(at), seenAt(at)]
  return seen.length === pods.length && pods.every(({ is }, id) => (is === "gone") === (seen[id]!.is === "gone"))
}
const works = (if_: (at: At) => boolean) => (at: At): boolean => isInStep(at) && statusAt(at).isStarted && if_(at)

const isMissing = (at: At, index: number): boolean => !statusAt(at).completed.includes(index)
  && !seenAt(at).some((pod) => pod.index === index && (pod.is === "running" || pod.is === "Succeeded"))
const isNoted = (at: At, id: number): boolean => {
  const { index, is } = podsAt(at)[id]!
  return is === "Succeeded" ? statusAt(at).completed.includes(index)
    : is === "Failed" && statusAt(at).listed.includes(id)
}

const podsOf = ({ failures }: Size): Component => ({
  chart: setup({
    types: {} as { context: Pods; events: PodEvent },
    actions: {
      make: assign(({ context: { pods }, event }) => event.type !== "pod.made" ? {}
        : { pods: [...pods, { index: event.index, is: "running" }] }),
      end: assign(({ context, event }) => event.type !== "pod.ended" ? {} : {
        pods: context.pods.with(event.id, { ...context.pods[event.id]!, is: event.is }),
        failures: context.failures + Number(event.is === "Failed") }),
      release: assign(({ context: { pods }, event }) => event.type !== "pod.released" ? {}
        : { pods: pods.with(event.id, { ...pods[event.id]!, is: "gone" }) })
    }
  }).createMachine({
    context: { pods: [], failures: 0 },
    initial: "there",
    states: { there: { description: "The committed pods; one without its finalizer is gone.", on: {
      "pod.made": { actions: "make" }, "pod.ended": { actions: "end" }, "pod.released": { actions: "release" } } } }
  }),
  within: ({ context }) => context.pods.length <= indexes.length + failures,
  does: ({ context }) => [
    ...indexes.map((index): LocalStep => ({ event: { type: "pod.made", index }, if: works((at) =>
      isMissing(at, index)) })),
    ...(context as Pods).pods.flatMap(({ is }, id): ReadonlyArray<LocalStep> => is === "running" ? [
      { event: { type: "pod.ended", id, is: "Succeeded" } },
      ...context.failures < failures ? [{ event: { type: "pod.ended", id, is: "Failed" }, fair: false }] : []
    ] : is === "gone" ? []
      : [{ event: { type: "pod.released", id }, if: works((at) => seenAt(at)[id]!.is === is && isNoted(at, id)) }])
  ]
})

interface Seen { readonly pods: ReadonlyArray<PodIs> }
type Shown = { readonly type: "informer.showed"; readonly id: number } & PodIs
const controller: Component = {
  chart: setup({
    types: {} as { context: Seen; events: Shown },
    actions: { hold: assign(({ context: { pods }, event: { id, index, is } }) =>
      ({ pods: id === pods.length ? [...pods, { index, is }] : pods.with(id, { index, is }) })) }
  }).createMachine({
    context: { pods: [] },
    initial: "watching",
    states: { watching: { description: "Holds the pods as its informer has observed them.",
      on: { "informer.showed": { actions: "hold" } } } }
  })
}

const written = <E extends StatusEvent>({ revision, ...status }: Status, change: (status: Status, event: E) => object,
  event: StatusEvent): Status => ({ ...status, revision: revision + 1, ...change({ revision, ...status }, event as E) })
type Of<T extends StatusEvent["type"]> = Extract<StatusEvent, { readonly type: T }>
const status: Component = {
  chart: setup({
    types: {} as { context: Status; events: StatusEvent },
    actions: {
      start: assign(({ context, event }) => written(context, () => ({ isStarted: true }), event)),
      succeed: assign(({ context, event }) => written<Of<"status.succeeded">>(context, ({ completed }, { index }) =>
        ({ completed: [...completed, index].toSorted() }), event)),
      list: assign(({ context, event }) => written<Of<"status.listed">>(context, ({ listed }, { id }) =>
        ({ listed: [...listed, id].toSorted() }), event)),
      count: assign(({ context, event }) => written<Of<"status.counted">>(context, ({ failed, listed }, { id }) =>
        ({ failed: failed + 1, listed: listed.filter((one) => one !== id) }), event)),
      meet: assign(({ context, event }) => written(context, () => ({ isMet: true }), event)),
      complete: assign(({ context, event }) => written(context, () => ({ isComplete: true }), event))
    }
  }).createMachine({
    context: initialStatus,
    initial: "committed",
    states: { committed: { description: "The Job's committed status.", on: {
      "status.started": { actions: "start" }, "status.succeeded": { actions: "succeed" },
      "status.listed": { actions: "list" }, "status.counted": { actions: "count" },
      "status.met": { actions: "meet" }, "status.completed": { actions: "complete" } } } }
  }),
  does: ({ context }) => {
    const { completed, isComplete, isMet, isStarted, listed } = context as Status
    if (!isStarted) return [{ event: { type: "status.started" } }]
    if (isComplete) return []
    const places = Array.from({ length: 4 }, (_, id) => id)
    return [
      ...indexes.filter((index) => !completed.includes(index)).map((index): LocalStep => ({
        event: { type: "status.succeeded", index },
        if: works((at) => seenAt(at).some((pod) => pod.index === index && pod.is === "Succeeded")) })),
      ...places.filter((id) => !listed.includes(id)).map((id): LocalStep => ({
        event: { type: "status.listed", id }, if: works((at) => seenAt(at)[id]?.is === "Failed") })),
      ...listed.map((id): LocalStep => ({
        event: { type: "status.counted", id }, if: works((at) => seenAt(at)[id]!.is === "gone") })),
      ...isMet ? [{ event: { type: "status.completed" },
        if: works((at) => listed.length === 0 && seenAt(at).every(({ is }) => is === "gone")) }]
        : completed.length === indexes.length ? [{ event: { type: "status.met" }, if: works(() => true) }] : []
    ]
  }
}

const condition = (type: string): object => ({ type, status: "True", lastProbeTime: time, lastTransitionTime: time })
const jobAt = ({ completed, failed, isComplete, isMet, isStarted, listed, revision }: Status): object => ({
  apiVersion: "batch/v1", kind: "Job",
  metadata: { name, namespace: "default", uid: name, resourceVersion: String(revision), generation: 1,
    creationTimestamp: time },
  spec: { completions: indexes.length, parallelism: indexes.length, completionMode: "Indexed", manualSelector: true,
    template: {} },
  status: !isStarted ? {} : {
    startTime: time, failed, succeeded: completed.length, completedIndexes: completed.join(),
    uncountedTerminatedPods: { failed: listed.map(String) },
    conditions: [...isMet ? [condition("SuccessCriteriaMet")] : [], ...isComplete ? [condition("Complete")] : []],
    ...isComplete ? { completionTime: time } : {}
  }
})
const common = (status: Status): object => ({ revision: status.revision, resource: "jobs",
  key: `/registry/jobs/default/${name}`, object: jobAt(status) })
const updated = ({ after, before }: Step): EventValue =>
  ({ type: "object.updated", ...common(after.context), previous: jobAt(before.context) })

const informerEvent = (pods: ReadonlyArray<PodIs>, id: number): EventValue =>
  ({ type: "informer.showed", id, ...pods[id]! })
const showed = ({ after, event }: Step): EventValue => {
  const { pods } = after.context as Pods
  return informerEvent(pods, event.type === "pod.made" ? pods.length - 1 : event["id"] as number)
}
const channels: Readonly<Record<string, Channel>> = {
  shown: { from: "pods", to: "controller", kind: "stream", capacity: 9,
    sends: { "pod.made": showed, "pod.ended": showed, "pod.released": showed } },
  committed: { from: "status", to: "job", kind: "joint", sends: Object.fromEntries(
    ["started", "succeeded", "listed", "counted", "met", "completed"].map((what) => [`status.${what}`, updated])) }
}

const failuresAt = (at: At): number => (at("pods").context as Pods).failures

const labels: Labels = {
  "no index has two pods that run": { id: "job-tracking.one-pod-per-index", says: "no index has two running pods" },
  "no failure is counted twice": { id: "job-tracking.failure-counted-once" },
  "a Job that is complete has counted every pod once":
    { id: "job-tracking.complete-job-counted-all", says: "a complete Job has counted every pod once" },
  "a pod that failed is gone and not yet counted":
    { id: "job-tracking.removed-before-counted", says: "a failed pod is removed before it is counted" },
  "a controller has yet to be shown a pod that it made":
    { id: "job-tracking.creation-unobserved", says: "the controller has not yet observed a pod that it created" },
  "an index is tried again": { id: "job-tracking.index-retried", says: "an index is retried" },
  "the Job comes to be complete": { id: "job-tracking.job-completes", says: "the Job eventually completes" }
}

export const jobTracking = (size: Size): Scope => ({
  name: "job-tracking",
  says: `an indexed Job of ${indexes.length}, ${size.failures} pod that fails, a controller that dies at any write`,
  components: {
    pods: podsOf(size), controller, status,
    job: { chart: charts["job.job"], entity: name, begins: [{ type: "object.created", ...common(initialStatus) }] }
  },
  channels,
  faults: { crashes: { "controller-manager": { of: ["controller"], times: size.crashes,
    then: (at) => podsAt(at).map((_, id) => ({ through: "shown", message: informerEvent(podsAt(at), id) })) } } },
  labels,
  always: {
    "no index has two pods that run": (at) => indexes.every((index) =>
      podsAt(at).filter((pod) => pod.index === index && pod.is === "running").length <= 1),
    "no failure is counted twice": (at) => statusAt(at).failed + statusAt(at).listed.length <= failuresAt(at),
    "a Job that is complete has counted every pod once": (at) => !statusAt(at).isComplete
      || (statusAt(at).failed === failuresAt(at) && statusAt(at).completed.length === indexes.length)
  },
  sometimes: {
    "a pod that failed is gone and not yet counted": (at) =>
      statusAt(at).listed.some((id) => podsAt(at)[id]!.is === "gone"),
    "a controller has yet to be shown a pod that it made": (at) => seenAt(at).length < podsAt(at).length,
    "an index is tried again": (at) => podsAt(at).length > indexes.length
  },
  leadsTo: {
    "the Job comes to be complete": { from: (at) => !statusAt(at).isComplete, to: (at) => statusAt(at).isComplete }
  }
})
