/** The steps that change one object, as kubectl's commands do. */
import { Clock, Effect } from "effect"
import { Client } from "#impl/client.ts"
import type { Step, StepOf, Target, Warning } from "#model/events/steps.ts"
import type { Resource } from "#model/kinds.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"
import { isActive } from "#model/objects/pod/phase.ts"
import { isMissing } from "#model/objects/programs.ts"
import { timeOf } from "#model/objects/time.ts"
import { isAccepted } from "#properties/application/accepted.ts"
import type { Workload } from "#properties/application/state.ts"
import { stuckRollbackPod } from "#properties/kubernetes/controllers/stateful-set/stuck-rollback.ts"
import { stuckRollback } from "#properties/known-defects/stuck-rollback.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { stepManager } from "#harness/run/script/conflicts.ts"
import { decodedField } from "#harness/run/script/rejection.ts"
import { type Action, type Ending, retried, type Stage, until } from "#harness/run/script/stage.ts"
import { fieldOf } from "#harness/objects/demand.ts"

type Warnings = ReadonlyArray<Warning>

/** Succeeds with the API server's warnings, which kubectl prints. */
export const patchWithWarnings =
  ({ patch: body, patchType, subresource, target }: Omit<StepOf<"patch">, "type">): Action<Warnings> =>
  retried(Effect.flatMap(Client, (client) => {
    const type = patchType ?? (builtInKind(target.resource) === undefined ? "merge" : "strategic")
    const subject = subjectOf({ kind: target.kind, metadata: target })
    const warnings: Array<Warning> = []
    const onWarning = (text: string): void => void warnings.push(
      { id: "step.api-warning", subject, message: `its patch got a warning: ${text}`, ...decodedField(text) })
    const { name, namespace, resource } = target
    const options = { fieldManager: stepManager, onWarning, ...subresource && { subresource } }
    return Effect.as(client.patch(resource as Resource, namespace, name, body, type, options), warnings)
  }))

const patch = (step: Omit<StepOf<"patch">, "type">): Action => Effect.asVoid(patchWithWarnings(step))

const scaleTo = ({ name, namespace, resource }: Target, replicas: number): Action =>
  Effect.gen(function*() {
    const client = yield* Client
    yield* retried(client.send({
      verb: "patch",
      resource: resource as Resource,
      subresource: "scale",
      namespace,
      name,
      patch: { spec: { replicas } },
      fieldManager: stepManager
    }))
  })

export const remove = ({ cascade = "Background", force, target }: Omit<StepOf<"delete">, "type">): Action =>
  retried(Effect.flatMap(Client, (client) => client.delete(target.resource as Resource, target.namespace, target.name,
    { propagationPolicy: cascade, ...force === true && { gracePeriodSeconds: 0 } })))

const read = ({ name, namespace, resource }: Target): Action<Workload> =>
  retried(Effect.flatMap(Client, (client) => client.get(resource as "deployments", namespace, name)))

export const removePod = (namespace: string, name: string): Action => Effect.catchTag(
  remove({ target: { resource: "pods", kind: "Pod", namespace, name } }), "NotFound", () => Effect.void)

export const deletePod = ({ target }: StepOf<"deletePod">, { state }: Stage): Action<Warnings> =>
  Effect.flatMap(read(target), (workload): Action<Warnings> => {
    const [name] = state.podsOf(workload).filter(isActive).map(({ metadata }) => metadata.name).sort()
    if (name !== undefined) return Effect.as(removePod(target.namespace, name), [])
    return Effect.succeed([{ id: "step.no-effect", subject: subjectOf(workload), message: "it had no pod to delete" }])
  })

/**
 * A name that ends with "*" stands for the first object whose name begins like it, if there is one. On a node, a pod
 * that is not terminating comes first.
 */
export const withResolvedName = <Step extends StepOf<"delete" | "patch">>(step: Step): Action<Step> => {
  const { onNode, target: { name, namespace, resource } } = step
  if (!name.endsWith("*")) return Effect.succeed(step)
  const listed = retried(Effect.flatMap(Client, (client) => client.list(resource as Resource, { namespace })))
  return Effect.map(listed, ({ items }) => {
    const alike = items.filter(({ metadata }) => metadata.name.startsWith(name.slice(0, -1)))
    const placed = onNode === undefined ? alike : alike.filter((pod) => fieldOf(pod, "spec.nodeName") === onNode)
    const live = placed.filter(({ metadata }) => onNode === undefined || metadata.deletionTimestamp === undefined)
    const names = (live.length > 0 ? live : placed).map(({ metadata }) => metadata.name)
    return { ...step, target: { ...step.target, name: names.sort()[0] ?? name } }
  })
}

/** Source: defaultObjectRestarter in kubectl pkg/polymorphichelpers, v1.36. */
export const restart = ({ target }: StepOf<"restart">, { state }: Stage): Action<Ending | void> => {
  const deployment = target.kind === "Deployment" ? state.get("deployments", target.namespace, target.name) : undefined
  if (deployment?.spec.paused === true) {
    const message = "can't restart paused deployment (run rollout resume first)"
    return Effect.succeed({ outcome: "failed", message, subject: subjectOf(deployment), field: "spec.paused" })
  }
  return Effect.flatMap(Clock.currentTimeMillis, (now_ms) => patch({ target, patch: { spec: { template: {
    metadata: { annotations: { "kubectl.kubernetes.io/restartedAt": timeOf(now_ms) } } } } } }))
}

export const trigger = ({ target: { name, namespace } }: StepOf<"trigger">, number: number): Action =>
  Effect.gen(function*() {
    const client = yield* Client
    const { metadata: { uid }, spec: { jobTemplate } } = yield* retried(client.get("cronjobs", namespace, name))
    yield* Effect.catchTag(retried(client.create("jobs", { apiVersion: "batch/v1", kind: "Job", ...jobTemplate,
      metadata: { ...jobTemplate.metadata, name: `${name}-manual-${number}`, namespace,
        ownerReferences: [{ apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true }] } })),
    "AlreadyExists", () => Effect.void)
  })

/** How long the operator watches a stuck StatefulSet before deleting the pod. */
const patience_ms = 60_000 // ASSUMED

/** True if the step rolls a StatefulSet back from a bad image. */
export const mayStick = (step: Step): step is StepOf<"setImage"> =>
  step.type === "setImage" && step.target.resource === "statefulsets" && step.for_ms !== undefined
  && isMissing(step.image)

/**
 * After a rollback, an ordered StatefulSet waits for ever for its broken pod. Kubernetes' docs say to delete it. A run
 * does that only if its script accepts this known defect for the StatefulSet.
 */
const workAround = ({ name, namespace }: Target, image: string, { state, wrote }: Stage): Action =>
  Effect.gen(function*() {
    const broken = () => {
      const set = state.get("statefulsets", namespace, name)
      return (set === undefined ? [] : state.podsOf(set))
        .filter((pod) => isActive(pod) && pod.spec.containers.some((container) => container.image === image))
    }
    // A controller that was cut off may still create a pod from the bad revision.
    const isObserved = (): boolean => {
      const set = state.get("statefulsets", namespace, name)
      return set === undefined || set.status.observedGeneration === set.metadata.generation
    }
    while (!(yield* until(() => isObserved() && broken().length === 0, patience_ms))) {
      const set = state.get("statefulsets", namespace, name)!
      const pod = stuckRollbackPod(set, state.podsOf(set))
      if (pod === undefined || !broken().includes(pod)) continue
      wrote({ type: "step.workedAround", subject: subjectOf(set), pod: pod.metadata.name,
        reference: stuckRollback.source })
      yield* removePod(namespace, pod.metadata.name)
    }
  })

/** Changes that are rolled back. If several overlap, each goes back to the value before the first of them. */
export class Changes {
  readonly #originals = new Map<string, { open: number; readonly value: string | number }>()

  /** Makes the change, and returns the rest of the step. */
  #change<V extends string | number>(key: string, current: V, value: V, for_ms: number | undefined,
    set: (value: V) => Action): Action<Action> {
    if (for_ms === undefined) return Effect.as(set(value), Effect.void)
    const original = this.#originals.get(key) ?? { open: 0, value: current }
    original.open++
    this.#originals.set(key, original)
    return Effect.as(set(value), Effect.andThen(Effect.sleep(for_ms), Effect.map(set(original.value as V), () => {
      if (--original.open === 0) this.#originals.delete(key)
    })))
  }

  /** Succeeds with undefined if the workload has no such container. */
  setImage(step: StepOf<"setImage">, stage: Stage): Action<Action | undefined> {
    const { container, for_ms, image, target } = step
    return Effect.flatMap(read(target), (workload) => {
      const current = workload.spec.template?.spec?.containers.find(({ name }) => name === container)?.image
      if (current === undefined) return Effect.succeed(undefined)
      const changed = this.#change(`${workload.metadata.uid}/${container}`, current, image, for_ms, (value) =>
        patch({ target, patch: { spec: { template: { spec: { containers: [{ name: container, image: value }] } } } } }))
      const isRepaired = mayStick(step)
        && isAccepted(stage.script.accepted ?? [], stuckRollback.name, subjectOf(workload))
      return Effect.map(changed, (rest) => isRepaired ? Effect.andThen(rest, workAround(target, image, stage)) : rest)
    })
  }

  scale({ for_ms, replicas, target }: StepOf<"scale">): Action<Action> {
    const { name, namespace, resource } = target
    return Effect.flatMap(Client, (client) =>
      Effect.flatMap(retried(client.getScale(resource as Resource, namespace, name)), ({ metadata, spec }) =>
        this.#change(metadata.uid, spec.replicas ?? 0, replicas, for_ms, (value) => scaleTo(target, value))))
  }
}
