/**
 * replica-set: keeps the number of a ReplicaSet's active pods at spec.replicas.
 *
 * States: absent, unobserved, observed, terminating, removed (initial: absent): the committed lifecycle.
 * Time:   none; availability depends on the clocks of the nodes and the controller.
 * Errors: a rejected request does not change the store.
 * Source: kubernetes.io, "ReplicaSet"; pod-safety.md in design proposals. `lawful`, which validates each write of the
 *         controller, is written from those; the shared controller sync is in model/controller.ts.
 */
import { assign, setup } from "xstate"
import { absent, hasDeletionTimestamp, live, removed, terminating } from "#model/api-server/life.ts"
import { nothingRemembered, type ObjectEvent, remember, type Remembered } from "#model/api-server/object-laws.ts"
import { stages } from "#model/api-server/stages.ts"
import { observesByName } from "#model/api-server/status-laws.ts"
import { controllerOf, isNamedAfter, isOwnersChange, isSelected, type Written } from "#model/controller.ts"
import { alone, readySince_ms, wrongVictim } from "#model/controllers/replica-set/ranking.ts"
import { burstReplicas_max } from "#model/limits/controllers/replica-set.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { isActive, isOver, isReady } from "#model/pod/phase.ts"
import { apiVersionOf, type Kind, kinds } from "#model/kinds.ts"

/** The replica counts in the status are consistent with each other. */
const addsUp = ({ status }: ReplicaSet): boolean => {
  const { availableReplicas = 0, fullyLabeledReplicas: labelled = 0, readyReplicas = 0, replicas } = status
  return labelled <= replicas && readyReplicas <= replicas && availableReplicas <= readyReplicas
}
const { becomes, createdAs, ends, seenAs } = stages<ReplicaSet, "unobserved" | "observed">({
  stageOf: ({ metadata, status }) => status.observedGeneration === metadata.generation ? "observed" : "unobserved",
  isSound: [["the replica counts in its status contradict each other", addsUp]],
  isFresh: ({ status }) => (status.observedGeneration ?? 0) === 0,
  mayBecome: [["status.observedGeneration is ahead of metadata.generation", (before, { metadata, status }) =>
    observesByName(before.status, status, metadata.generation)]]
})

const replicaSet = setup({
  types: { context: {} as Remembered, events: {} as ObjectEvent },
  guards: {
    isCreated: createdAs("unobserved"),
    isSeenObserved: seenAs("observed"),
    isSeenLive: seenAs("unobserved"),
    isReported: becomes("observed"),
    staysLive: becomes("unobserved"),
    ...ends
  },
  actions: { remember: assign(({ event }) => remember(event)) }
}).createMachine({
  id: "replicaSet",
  context: nothingRemembered,
  initial: "absent",
  states: {
    absent: absent({ isCreated: "unobserved" }, {
      isSeenObserved: "observed", isSeenLive: "unobserved", isSeenTerminating: "terminating"
    }),
    unobserved: live("status.observedGeneration differs from metadata.generation: the status is stale.", {
      isReported: "observed", staysLive: "unobserved"
    }),
    observed: live("The status reflects the current generation.", {
      isReported: "observed", staysLive: "unobserved"
    }),
    terminating,
    removed
  }
})

export const charts = { "replica-set.replicaSet": replicaSet } as const

// What the controller may write, given the content of its informer caches.

const isTerminating = (pod: Pod): boolean => hasDeletionTimestamp(pod) && !isOver(pod)

export const selects = (set: ReplicaSet, pod: Pod): boolean =>
  pod.metadata.namespace === set.metadata.namespace && isSelected(set.spec.selector, pod)

const hasLabels = ({ metadata: { labels = {} } }: Pod, wanted: Readonly<Record<string, string>> = {}): boolean =>
  Object.entries(wanted).every(([key, value]) => labels[key] === value)

/** The expected status counts. A pod is available no earlier than minReadySeconds after it became ready. */
const figuresOf = (set: ReplicaSet, pods: ReadonlyArray<Pod>, now_ms: number | undefined) => {
  const active = pods.filter(isActive)
  const ready = active.filter(isReady)
  const wait_ms = (set.spec.minReadySeconds ?? 0) * 1_000
  return {
    replicas: active.length, readyReplicas: ready.length,
    fullyLabeledReplicas: active.filter((pod) => hasLabels(pod, set.spec.template.metadata.labels)).length,
    terminatingReplicas: pods.filter(isTerminating).length,
    availableReplicas_max: ready.filter((pod) =>
      wait_ms === 0 || now_ms === undefined || now_ms - readySince_ms(pod) >= wait_ms).length
  }
}

/** ReplicaFailure is set once when a creation or deletion fails, and removed after a sync without failures. */
const checkCondition = (set: ReplicaSet, active: number, { status }: ReplicaSet, hasFailed: boolean) => {
  const failureConditionOf = ({ conditions = [] }: ReplicaSet["status"]) =>
    conditions.find(({ type }) => type === "ReplicaFailure")
  const [had, has] = [failureConditionOf(set.status), failureConditionOf(status)]
  if ((has !== undefined) !== hasFailed) return hasFailed ? "omits ReplicaFailure" : "reports a false ReplicaFailure"
  const reason = active < set.spec.replicas ? "FailedCreate" : "FailedDelete"
  if (has === undefined || (had !== undefined && equal(had, has))) return undefined
  return had === undefined && has.status === "True" && has.reason === reason ? undefined
    : `reports ReplicaFailure as ${JSON.stringify(has)}`
}

const checkStatus = (
  set: ReplicaSet, pods: ReadonlyArray<Pod>, { kind, status }: ReplicaSet, now_ms: number | undefined
) => {
  const { availableReplicas_max, ...exact } = figuresOf(set, pods, now_ms)
  for (const [name, figure] of Object.entries(exact) as ReadonlyArray<[keyof typeof exact, number]>) {
    if (name === "terminatingReplicas" && kind === kinds.replicationcontrollers.kind) continue
    if ((status[name] ?? 0) !== figure) return `reports ${status[name]} as ${name}; it saw ${figure}`
  }
  if (status.observedGeneration !== set.metadata.generation) {
    return `reports on generation ${status.observedGeneration}; it saw ${set.metadata.generation}`
  }
  const available = status.availableReplicas ?? 0
  const isTrue = (set.spec.minReadySeconds ?? 0) === 0 ? available === availableReplicas_max
    : available <= availableReplicas_max
  return isTrue ? undefined : `reports ${available} available pods; ${availableReplicas_max} were ready for long enough`
}

type Containers = Pick<Pod["spec"], "containers">
/** The containers without the fields that admission adds. */
const programsOf = ({ containers }: Containers): unknown =>
  containers.map(({ resources: _, volumeMounts: __, ...container }) => container)
/** True if the pod has every request and limit of the template. A LimitRange may add more. */
const asksForAll = (pod: Containers, template: Containers): boolean => template.containers.every((container, i) => {
  const { limits = {}, requests = {} } = container.resources ?? {}
  const podResources = pod.containers[i]!.resources ?? {}
  return Object.entries(limits).every(([name, amount]) => podResources.limits?.[name] === amount)
    && Object.entries(requests).every(([name, amount]) => podResources.requests?.[name] === amount)
})
/** A missing request defaults to the limit (SetDefaults_Pod in apis/core/v1/defaults.go). */
const resourcesOf = ({ resources = {} }: Containers["containers"][number]): object => resources.limits === undefined
  ? resources : { ...resources, requests: { ...resources.limits, ...resources.requests } }
const isMadeBy = (template: Containers, { metadata: { annotations = {} }, spec }: Pod): boolean =>
  equal(programsOf(spec), programsOf(template)) && (annotations["kubernetes.io/limit-ranger"] === undefined
    ? equal(spec.containers.map(({ resources }) => resources), template.containers.map(resourcesOf))
    : asksForAll(spec, template))

/** A new pod must match the template, be controlled by the ReplicaSet, and be named after it. */
const checkPod = (set: ReplicaSet, pod: Pod, kind: Kind): string | undefined => {
  const { template } = set.spec
  const owner = controllerOf(pod)
  if (!hasLabels(pod, template.metadata.labels)) return "creates a pod without the labels of its template"
  if (!isNamedAfter(set, pod)) return `creates a pod under the name ${pod.metadata.name}`
  if (owner?.uid !== set.metadata.uid || owner.kind !== kind.kind || owner.apiVersion !== apiVersionOf(kind)
    || owner.name !== set.metadata.name || owner.blockOwnerDeletion !== true) {
    return `creates a pod with the controller ${JSON.stringify(owner)}`
  }
  return isMadeBy(template.spec, pod) ? undefined : "creates a pod that differs from its template"
}

const checkClaim = (set: ReplicaSet, before: Pod, after: Pod): string | undefined => {
  const { name } = before.metadata
  if (!isActive(before)) return `adopts or releases ${name}, which is not active`
  const isSelectedNow = selects(set, before)
  const [had, has] = [controllerOf(before)?.uid, controllerOf(after)?.uid]
  if (!isOwnersChange(before, after)) return `changes more than one owner reference of ${name}`
  if (has === set.metadata.uid) {
    return had === undefined && isSelectedNow ? undefined
      : `adopts ${name}, which it does not select, or which has the controller ${had}`
  }
  return had === set.metadata.uid && has === undefined && !isSelectedNow ? undefined
    : `releases ${name}, which it selects, or which it did not control`
}

/**
 * Says why the latest write contradicts the documented behaviour; undefined if it is valid. `pods` are those that the
 * ReplicaSet controls and selects, and those adopted in this sync. A ReplicationController follows the same rules.
 */
export const lawful = (
  set: ReplicaSet, pods: ReadonlyArray<Pod>, written: Written<Pod>,
  resource: "replicasets" | "replicationcontrollers" = "replicasets"
): string | undefined => {
  const { creations, deletions, hasFailed, last, now_ms } = written
  const active = pods.filter(isActive)
  const lacking = set.spec.replicas - active.length
  if (last.verb === "update" && last.resource === resource && last.subresource === "status") {
    const reported = last.object as ReplicaSet | undefined
    return reported === undefined ? undefined
      : checkStatus(set, pods, reported, now_ms) ?? checkCondition(set, active.length, reported, hasFailed)
  }
  if (set.metadata.deletionTimestamp !== undefined) return `${last.verb}s ${last.resource} although it is being deleted`
  if (last.resource !== "pods" || last.subresource !== undefined) return `${last.verb}s ${last.resource}`
  switch (last.verb) {
    case "create":
      if (creations > Math.min(lacking, burstReplicas_max)) {
        return `creates pod ${creations}; it wants ${set.spec.replicas} and saw ${active.length}`
      }
      return last.object === undefined ? undefined : checkPod(set, last.object as Pod, kinds[resource])
    case "delete": {
      if (deletions.size > Math.min(-lacking, burstReplicas_max)) {
        return `deletes pod ${deletions.size}; it wants ${set.spec.replicas} and saw ${active.length}`
      }
      const strange = [...deletions].find((uid) => !active.some(({ metadata }) => metadata.uid === uid))
      if (strange !== undefined) return `deletes ${strange}, which is not one of its active pods`
      // The deletion order is checked once all victims are known.
      return deletions.size < Math.min(-lacking, burstReplicas_max) ? undefined
        : wrongVictim(active, deletions, now_ms, controllerOf(set) === undefined ? alone : undefined)
    }
    case "patch":
      return last.object === undefined || last.previous === undefined ? undefined
        : checkClaim(set, last.previous as Pod, last.object as Pod)
    default:
      return `${last.verb}s a pod`
  }
}
