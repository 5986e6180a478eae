/**
 * pod: the committed Pod object: its lifecycle, phase and binding. Users, the scheduler, the kubelet and controllers
 * write it, always through the API server.
 *
 * States: life: absent, live, terminating, removed; phase: pending, running, succeeded, failed; binding: unbound, bound
 *         (initial: absent, pending, unbound).
 * Time:   none; timestamps come from the server's wall clock.
 * Errors: a rejected request does not change the store.
 * Source: pkg/registry/core/pod/strategy.go, apiserver registry/rest/delete.go; invariants 14, 16, 18, 20 to 24, 36,
 *         37, 42, 47; kubernetes v1.36.
 */
import { setup } from "xstate"
import { afterGrace, hasDeletionTimestamp, objectGuard, remembering, removalAtLast } from "#model/api-server/life.ts"
import {
  changeRules, changesOf, isLawfulSight, nothingRemembered, type ObjectEvent, objectFault, objectOf, remember,
  type Remembered
} from "#model/api-server/object-laws.ts"
import { objectTerms } from "#model/api-server/object-terms.ts"
import { firstCause, type Rules } from "#model/api-server/rules.ts"
import { assigning } from "#model/described.ts"
import { ownValue } from "#model/objects/own.ts"
import { isMirror } from "#model/objects/pod/static.ts"
import type { Container, Pod, PodPhase, PodStatus } from "#model/objects/pod.ts"
import { equal } from "#model/objects/equality.ts"
import { isTerminal, isUnknown } from "#model/pod/phase.ts"

interface Context extends Remembered {
  readonly nodeName: string
  readonly phase: PodPhase
}
interface Args { readonly context: Context; readonly event: ObjectEvent }

const podOf = (event: ObjectEvent): Pod => objectOf(event) as Pod
const nodeOf = (pod: Pod): string => pod.spec.nodeName ?? ""
const isGated = (pod: Pod): boolean => (pod.spec.schedulingGates?.length ?? 0) > 0

/**
 * True if a Running pod may return to Pending. In a new sandbox, as after a reboot, the init containers run again and
 * the pod is Pending until they finish. A static pod may also stop and start again before its mirror pod is deleted.
 * Source: getPhase in kubelet_pods.go, v1.36; kubernetes#126650.
 */
export const beginsAgain = (pod: Pod): boolean => ((pod.spec.initContainers?.length ?? 0) > 0 || isMirror(pod))
  && (pod.status.containerStatuses ?? []).every(({ state }) => state.running === undefined)

const successors: Readonly<Record<PodPhase, ReadonlyArray<PodPhase>>> = {
  Pending: ["Pending", "Running", "Succeeded", "Failed"],
  Running: ["Running", "Succeeded", "Failed"],
  Succeeded: ["Succeeded"],
  Failed: ["Failed"]
}

/** The part of the status that a binding must not change. A binding sets PodScheduled and clears the nomination. */
const withoutScheduled = ({ conditions = [], nominatedNodeName: _nominated, ...rest }: PodStatus): object =>
  ({ ...rest, conditions: conditions.filter(({ type }) => type !== "PodScheduled") })

/**
 * A binding sets nodeName once, on a live pod without scheduling gates, and otherwise only marks it as scheduled. It
 * bypasses the update strategy, so the generation does not increase (setPodNodeAndMetadata).
 */
const bindingIsValid = (context: Context, before: Pod, pod: Pod): boolean =>
  context.nodeName === "" && !isGated(before) && context.deletionTimestamp === undefined
  && pod.metadata.deletionTimestamp === undefined
  && equal({ ...before.spec, nodeName: nodeOf(pod) }, pod.spec)
  && equal(withoutScheduled(before.status), withoutScheduled(pod.status))

const withoutMutableFields = (container: Container): object =>
  ({ ...container, image: "", resources: {}, resizePolicy: [] })
/** Each container is unchanged except for its image, resources and resizePolicy. */
const areContainersKept = (before: ReadonlyArray<Container> = [], after: ReadonlyArray<Container> = []): boolean =>
  before.length === after.length
    && before.every((one, index) => equal(withoutMutableFields(one), withoutMutableFields(after[index]!)))
/** True if `after` still has every element of `before`. */
const isKept = (before: ReadonlyArray<unknown> = [], after: ReadonlyArray<unknown> = []): boolean =>
  before.every((one) => after.some((other) => equal(one, other)))
/** The tolerationSeconds of an existing toleration may change (validateOnlyAddedTolerations). */
const withoutSeconds = ({ tolerationSeconds: _, ...rest }: { readonly tolerationSeconds?: number }): object => rest
/** activeDeadlineSeconds may be set or lowered. */
const isDeadlineValid = (before = Infinity, after = Infinity): boolean => after >= 0 && after <= before

/**
 * An update may change images and resources (by resize), add tolerations and ephemeral containers, remove scheduling
 * gates, lower the deadline, and change the placement of a gated pod. Source: apis/core/validation ValidatePodUpdate,
 * ValidatePodResize, ValidatePodEphemeralContainersUpdate, v1.36.
 */
const specIsValid = (before: Pod, pod: Pod): boolean => {
  const { activeDeadlineSeconds: deadlineBefore, affinity: affinityBefore, containers: containersBefore,
    ephemeralContainers: ephemeralBefore, initContainers: initBefore, nodeSelector: selectorBefore,
    schedulingGates: gatesBefore = [], terminationGracePeriodSeconds: graceBefore, tolerations: toleratedBefore,
    ...rest } = before.spec
  const { activeDeadlineSeconds, affinity, containers, ephemeralContainers, initContainers, nodeSelector,
    schedulingGates = [], terminationGracePeriodSeconds, tolerations, ...restNow } = pod.spec
  return equal(rest, restNow) && areContainersKept(containersBefore, containers)
    && areContainersKept(initBefore, initContainers) && isKept(ephemeralBefore, ephemeralContainers)
    && isKept(toleratedBefore?.map(withoutSeconds), tolerations?.map(withoutSeconds))
    && isKept(schedulingGates, gatesBefore)
    && isDeadlineValid(deadlineBefore, activeDeadlineSeconds)
    && (graceBefore === terminationGracePeriodSeconds || (graceBefore < 0 && terminationGracePeriodSeconds === 1))
    && (gatesBefore.length > 0 || (equal(affinityBefore, affinity) && equal(selectorBefore, nodeSelector)))
}

/** An unbound or terminal pod is deleted with a grace period of 0. */
const gracePeriodIsValid = (context: Context, pod: Pod): boolean => context.deletionTimestamp !== undefined
  || pod.metadata.deletionTimestamp === undefined || (context.nodeName !== "" && !isTerminal(context.phase))
  || pod.metadata.deletionGracePeriodSeconds === 0

/** Says why the update is invalid; undefined if it is valid. */
const updateFault = ({ context, event }: Args): string | undefined => {
  if (event.type !== "object.updated") return "it is not an update"
  const [before, pod, changes] = [event.previous as Pod, podOf(event), changesOf(event)]
  const isBinding = nodeOf(pod) !== context.nodeName
  const fault = firstCause(changeRules, context, event, changes, changes.spec && !isBinding)
  if (fault !== undefined) return fault
  // Any phase may follow "Unknown", or none.
  const isSuccessor = (ownValue(successors, context.phase)?.includes(pod.status.phase) ?? true)
    || (isUnknown(pod.status.phase) && !isTerminal(context.phase))
    || (context.phase === "Running" && pod.status.phase === "Pending" && beginsAgain(pod))
  if (!isSuccessor) return `its phase cannot go from ${context.phase} to ${pod.status.phase}`
  if (!gracePeriodIsValid(context, pod)) return "it gets a grace period although it is unbound or terminal"
  if (context.deletionTimestamp === undefined && pod.metadata.deletionTimestamp !== undefined) {
    return changes.spec || changes.status ? "the write that deletes it also changes its spec or status" : undefined
  }
  if (!changes.spec) return undefined
  if (isBinding) {
    return bindingIsValid(context, before, pod) ? undefined
      : "a binding may only set nodeName and PodScheduled, on a live pod without scheduling gates"
  }
  if (changes.status) return "one write changes both its spec and its status"
  return specIsValid(before, pod) ? undefined : "an immutable field of its spec changed"
}
const isLawfulUpdate = (args: Args): boolean => updateFault(args) === undefined

const isSeen = (event: ObjectEvent): boolean => isLawfulSight(event) && podOf(event).kind === "Pod"
const seenIf = (condition: string, holds: (pod: Pod) => boolean) => objectGuard(
  `The event is a valid observation of a Pod, and ${condition}.`,
  ({ event }: Args) => holds(podOf(event)) && isSeen(event)
)
const seenAs = (phase: PodPhase) => seenIf(`status.phase is "${phase}"`, ({ status }) => status.phase === phase)
const updatedIf = (condition: string, holds: (pod: Pod) => boolean) => objectGuard(
  `The event is a valid pod update, and ${condition}.`,
  (args: Args) => holds(podOf(args.event)) && isLawfulUpdate(args),
  updateFault
)
const becomes = (phase: PodPhase) => updatedIf(`status.phase is "${phase}"`, ({ status }) => status.phase === phase)

const newPod: Rules<[Pod]> = [
  ["it is no Pod", ({ kind }) => kind === "Pod"],
  ["it is created in a phase other than Pending", ({ status }) => status.phase === "Pending"],
  ["it is created with container statuses", ({ status }) => (status.containerStatuses?.length ?? 0) === 0],
  ["it is created bound and gated", (pod) => !isGated(pod) || nodeOf(pod) === ""]
]
const creationFault = ({ context, event }: Args): string | undefined =>
  objectFault(context, event) ?? firstCause(newPod, podOf(event))
const isCreated = (args: Args): boolean => args.event.type === "object.created" && creationFault(args) === undefined

const finalState: Rules<[Context, Pod]> = [
  ["its final state has a different phase", ({ phase }, { status }) => status.phase === phase],
  ["its final state has a different nodeName", ({ nodeName }, pod) => nodeOf(pod) === nodeName]
]
const removalFault = ({ context, event }: Args): string | undefined =>
  firstCause(removalAtLast, context) ?? objectFault(context, event) ?? firstCause(finalState, context, podOf(event))

export const chart = setup({
  types: { context: {} as Context, events: {} as ObjectEvent },
  guards: {
    isCreated: objectGuard("The object is a new Pod.", isCreated, creationFault, newPod),
    isCreatedBound: objectGuard(
      "The object is a new Pod, and spec.nodeName is not empty.",
      (args: Args) => nodeOf(podOf(args.event)) !== "" && isCreated(args), creationFault, newPod
    ),
    isSeenLive: seenIf("it is live", (pod) => !hasDeletionTimestamp(pod)),
    isSeenTerminating: seenIf("it is not live", hasDeletionTimestamp),
    isSeenBound: seenIf("spec.nodeName is not empty", (pod) => nodeOf(pod) !== ""),
    isSeenRunning: seenAs("Running"),
    isSeenSucceeded: seenAs("Succeeded"),
    isSeenFailed: seenAs("Failed"),
    staysLive: updatedIf("the pod is live", (pod) => !hasDeletionTimestamp(pod)),
    terminates: updatedIf("the pod is not live", hasDeletionTimestamp),
    /** A pod always gets a deletionTimestamp first, and is removed only with a grace period of 0. */
    isRemoved: objectGuard(
      `The event is a valid removal, ${afterGrace}. status.phase and spec.nodeName equal context.phase and
        context.nodeName.`,
      (args: Args) => removalFault(args) === undefined, removalFault, [...removalAtLast, ...finalState]
    ),
    becomesPending: becomes("Pending"),
    becomesRunning: becomes("Running"),
    becomesSucceeded: becomes("Succeeded"),
    becomesFailed: becomes("Failed"),
    isBound: updatedIf("spec.nodeName is not empty", (pod) => nodeOf(pod) !== "")
  },
  actions: {
    remember: assigning(
      `${remembering} Sets context.nodeName to spec.nodeName ("" if absent), and context.phase to status.phase.`,
      ({ event }) => {
        const pod = podOf(event)
        return { ...remember(event), nodeName: nodeOf(pod), phase: pod.status.phase }
      }
    )
  }
}).createMachine({
  id: "pod",
  meta: {
    terms: {
      "a new Pod": `The event is a valid creation of the kind Pod, with status.phase is "Pending" and no
        status.containerStatuses. The pod does not have both spec.schedulingGates and spec.nodeName.`,
      "the phase may follow": `After the context.phase "Pending", status.phase is "Pending", "Running", "Succeeded" or
        "Failed". After "Running" it is one of the last three; or "Pending", if no container of status.containerStatuses
        runs and the pod has init containers or is a mirror pod. "Succeeded" and "Failed" are final. "Unknown" may
        follow a phase that is not final, and any phase may follow it.`,
      "a valid binding": `context.nodeName is empty, the pod is live before and after, and it had no scheduling gates.
        Of the spec only nodeName changes, and of the status only nominatedNodeName and the condition PodScheduled.`,
      "a permitted spec change": `The status is unchanged. Containers and init containers change only in image,
        resources and resizePolicy. Ephemeral containers and tolerations are only added, though tolerationSeconds may
        change. Scheduling gates are only removed. activeDeadlineSeconds is only set or lowered, and is not negative. A
        negative terminationGracePeriodSeconds may become 1. The affinity and nodeSelector change only if the pod had
        scheduling gates. Nothing else changes.`,
      "a valid pod update": `It is a valid change, in which a binding does not raise the generation, and the phase may
        follow. The write that begins a deletion changes neither spec nor status, and its grace period is 0 if
        context.nodeName is empty or context.phase is "Succeeded" or "Failed". A change of the spec is a valid binding
        if spec.nodeName differs from context.nodeName, and otherwise a permitted spec change.`,
      ...objectTerms
    }
  },
  type: "parallel",
  context: { ...nothingRemembered, nodeName: "", phase: "Pending" },
  states: {
    phase: {
      initial: "pending",
      description: "What the kubelet last reported.",
      states: {
        pending: {
          description: "Accepted; not all of its containers have been started.",
          on: {
            "object.updated": [
              { guard: "becomesRunning", target: "running" },
              { guard: "becomesSucceeded", target: "succeeded" },
              { guard: "becomesFailed", target: "failed" }
            ],
            "object.seen": [
              { guard: "isSeenRunning", target: "running" },
              { guard: "isSeenSucceeded", target: "succeeded" },
              { guard: "isSeenFailed", target: "failed" }
            ]
          }
        },
        running: {
          description: "Bound, and at least one container runs or is being restarted.",
          on: { "object.updated": [
            { guard: "becomesPending", target: "pending" },
            { guard: "becomesSucceeded", target: "succeeded" },
            { guard: "becomesFailed", target: "failed" }
          ] }
        },
        succeeded: { description: "All containers exited successfully. The phase is final." },
        failed: { description: "The pod ended in failure. The phase is final." }
      }
    },
    binding: {
      initial: "unbound",
      description: "Whether the pod is bound to a node.",
      states: {
        unbound: {
          description: "spec.nodeName is empty.",
          on: {
            "object.created": { guard: "isCreatedBound", target: "bound" },
            "object.updated": { guard: "isBound", target: "bound" },
            "object.seen": { guard: "isSeenBound", target: "bound" }
          }
        },
        bound: { description: "spec.nodeName is set and never changes." }
      }
    },
    life: {
      initial: "absent",
      description: "The lifecycle of the object, from creation to removal.",
      states: {
        absent: {
          description: "No object with this UID has been stored.",
          on: {
            "object.created": { guard: "isCreated", target: "live", actions: "remember" },
            "object.seen": [
              { guard: "isSeenLive", target: "live", actions: "remember" },
              { guard: "isSeenTerminating", target: "terminating", actions: "remember" }
            ]
          }
        },
        live: {
          description: "The pod has no deletionTimestamp.",
          on: { "object.updated": [
            { guard: "staysLive", target: "live", actions: "remember" },
            { guard: "terminates", target: "terminating", actions: "remember" }
          ] }
        },
        terminating: {
          description: "The pod has a deletionTimestamp, and is kept until its grace period is 0 and its finalizers " +
            "are removed.",
          on: {
            "object.updated": { guard: "terminates", target: "terminating", actions: "remember" },
            "object.deleted": { guard: "isRemoved", target: "removed" }
          }
        },
        removed: { description: "Removed from storage. Its UID is never reused.", tags: "gone" }
      }
    }
  }
})

export const charts = { "pod.pod": chart } as const
