/**
 * Notices that a workload's controller keeps replacing the pods that a kubelet rejects. Most controllers do so without
 * a back-off, so a run that waited for its deadline would have thousands of pods.
 */
import { controllerOf } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import type { Script } from "#model/events/steps.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver, isTerminating } from "#model/objects/pod/phase.ts"
import { runsForever } from "#model/objects/pod/restart-rules.ts"
import { problemsOf } from "#properties/application.ts"
import type { PropertyProblem } from "#properties/application/accepted.ts"
import { isRejected } from "#properties/application/problems.ts"
import type { ApplicationState } from "#properties/application/state.ts"
import { committed } from "#properties/framework/history.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"

/** ASSUMED: more rejections in a row than stale caches or a pod that is about to end explain. */
const endless_min = 50
/** ASSUMED: a run with more takes too long, so it is cut. */
const cut_min = 600
/** A rejection after a longer pause begins a new row. */
const pause_ms = 30_000
/** A replacement that still goes on has had a rejection within this time. */
const running_ms = 1_000

interface Row {
  readonly count: number
  /** Of those, the rejections since a step last began. That step may yet have its effect. */
  readonly sinceStep: number
  readonly last: Pod
  readonly last_ms: number
}

const hasNeverStarted = ({ status }: Pod): boolean =>
  status.phase === "Failed" && status.containerStatuses === undefined

/** True if the pod lacked resources or a port, and another pod of its node is going to end by itself. */
const mayGetRoom = ({ spec, status }: Pod, state: ApplicationState): boolean =>
  /^(?:OutOf|NodePorts$)/.test(status.reason ?? "") &&
  state
    .all("pods")
    .some(
      (pod) => pod.spec.nodeName === spec.nodeName && !isOver(pod) && (isTerminating(pod) || !runsForever(pod.spec))
    )

const revisionKey = "deployment.kubernetes.io/revision"

/** True if the pod is of an old ReplicaSet, which its Deployment is going to scale down. */
const isOutdated = (pod: Pod, state: ApplicationState): boolean => {
  const root = state.rootOf(pod)
  if (root.kind !== "Deployment") return false
  const owner = state.get("replicasets", pod.metadata.namespace, controllerOf(pod)?.name ?? "")
  return owner?.metadata.annotations?.[revisionKey] !== root.metadata.annotations?.[revisionKey]
}

const ofMissingPods: ReadonlyArray<string> = ["app.rollout-finishes", "app.replicas-ready"]

export class EndlessReplacement {
  readonly #state: ApplicationState
  /** By workload, as "Deployment shop/web". */
  readonly #rows = new Map<string, Row>()

  constructor(state: ApplicationState) {
    this.#state = state
  }

  onEvent(line: Line): void {
    if (line.event.type === "step.began") {
      for (const [workload, row] of this.#rows) this.#rows.set(workload, { ...row, sinceStep: 0 })
    }
    const change = committed(line, "pods")
    if (change?.type !== "object.updated" || !hasNeverStarted(change.object) || hasNeverStarted(change.previous)) return
    const workload = nameOf(this.#state.rootOf(change.object))
    const row = this.#rows.get(workload)
    const { count = 0, sinceStep = 0 } = row === undefined || line.at_ms - row.last_ms > pause_ms ? {} : row
    this.#rows.set(workload, { count: count + 1, sinceStep: sinceStep + 1, last: change.object, last_ms: line.at_ms })
  }

  /** Why the run must end although nothing is decided, if it must. */
  get cut(): string | undefined {
    const [workload] = [...this.#rows].find(([, { count }]) => count >= cut_min) ?? []
    return workload && `the run was cut: ${workload} replaces rejected pods without end, ${cut_min} times so far`
  }

  /** The problems of the workloads for which only a step or the end of a fault can stop the replacement. */
  problemsAt(at_ms: number, { accepted, uncheckedServices = [] }: Script): ReadonlyArray<PropertyProblem> {
    const state = this.#state
    const mayStop = (pod: Pod): boolean => !isRejected(pod) || mayGetRoom(pod, state) || isOutdated(pod, state)
    const isEndless = ({ last, last_ms, sinceStep }: Row): boolean =>
      sinceStep >= endless_min && at_ms - last_ms < running_ms && !mayStop(last)
    const endless = new Map([...this.#rows].filter(([, row]) => isEndless(row)))
    if (endless.size === 0) return []
    return [...problemsOf({ state, at_ms, uncheckedServices }, accepted)]
      .filter(({ id, subject }) => endless.has(subject) && ofMissingPods.includes(id))
      .map((problem) => ({
        ...problem,
        message: `its controller replaces rejected pods without end; ${problem.message}`
      }))
  }
}
