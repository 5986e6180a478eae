/** Turns a path of the search into the steps of a simulated run, and plays them. */
import { targetOf } from "#model/composition/changes.ts"
import { surgeOf } from "#model/controllers/deployment/sets.ts"
import { readyOf } from "#model/controllers/node-lifecycle/taints.ts"
import type { Step, Turn } from "#model/events/steps.ts"
import type { Node, Taint } from "#model/objects/node.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import type { RuleViolation } from "#harness/model-check/explore/composition.ts"
import type { PathStep } from "#harness/model-check/explore/composition/path.ts"
import { resourceOf, symmetricTableOf as tableOf } from "#harness/model-check/explore/composition/reads.ts"
import { turnOf } from "#harness/model-check/explore/composition/turns.ts"
import { targetOf as manifestTarget } from "#harness/manifests/application/objects.ts"
import type { Task } from "#harness/manifests/application/plan.ts"
import type { Outcome, Violation } from "#harness/manifests/application/trial.ts"
import type { Group } from "#harness/model-check/workloads/groups.ts"
import type { WorkloadScope } from "#harness/model-check/workloads/scopes.ts"
import type { RuleProperty } from "#model/composition/scope.ts"
import type { Workload } from "#model/composition/workloads.ts"

/**
 * A ReplicaSet compares its pods' ages by their logarithms, and all ages from 18 to 36 minutes are alike. So after this
 * time the installed pods tie, as they do in the search.
 */
const ageing: Step = { type: "advance", by_ms: 19 * 60_000 }
/** Longer than a boot, or than the node controller's grace period. */
const nodeChange_ms = 10 * 60_000
const laggingResources = ["pods", "replicasets"]

/** The node controller and the machines are not steered, so the run waits for what they have done in the path. */
const waitFor = (before: Node, after: Node): Step => {
  const has = ({ effect, key }: Taint): string =>
    `object.spec.?taints.orValue([]).exists(t, t.key == '${key}' && t.effect == '${effect}')`
  const [had = [], wanted = []] = [before, after].map(({ spec }) => spec.taints?.map(has))
  const changes = [
    ...wanted.filter((taint) => !had.includes(taint)),
    ...had.filter((taint) => !wanted.includes(taint)).map((taint) => `!${taint}`)
  ]
  const until = changes[0] ?? `object.status.conditions.exists(c, c.type == 'Ready' && c.status == '${readyOf(after)}')`
  return { type: "wait", select: { kind: "Node", name: after.metadata.name }, until, timeout_ms: nodeChange_ms }
}

class StepList {
  readonly steps: Array<Step> = []
  readonly #steer: Omit<Extract<Step, { type: "steer" }>, "turns">
  #turns: Array<Turn> = []
  /** For each table and each of its commits: the number of the first turn of this step that came with or after it. */
  #commits: Record<string, Array<number>> = {}

  constructor(workloads: ReadonlyArray<Workload>, ignoresLoad: boolean) {
    this.#steer = { type: "steer", targets: workloads.map(targetOf), ...(ignoresLoad && { ignoresLoad }) }
  }

  add(step: Step): void {
    this.flush()
    this.steps.push(step)
  }

  flush(): void {
    if (this.#turns.length > 0) this.steps.push({ ...this.#steer, turns: this.#turns })
    this.#turns = []
    this.#commits = {}
  }

  crash(process: string): void {
    this.#turns.push({ do: "crash", object: process })
  }

  move(step: PathStep): void {
    const lacks = laggingResources.flatMap((resource) => {
      const behind = step.behind.find(({ table }) => table === tableOf(resource))?.commits ?? 0
      return behind === 0 ? [] : [[resource, this.#commits[tableOf(resource)]?.at(-behind) ?? 1] as const]
    })
    for (const commit of step.commits) {
      const { after, before } = commit
      if (before?.kind === "Node" && after?.kind === "Node") this.add(waitFor(before, after))
      const table = tableOf(resourceOf((before ?? after)!))
      this.#commits[table] = [...(this.#commits[table] ?? []), this.#turns.length + 1]
      const turn = turnOf(commit, step)
      if (turn !== undefined)
        this.#turns.push({ ...turn, ...(lacks.length > 0 && { lacks: Object.fromEntries(lacks) }) })
    }
  }
}

export const stepsOfPath = (
  workloads: ReadonlyArray<Workload>,
  path: ReadonlyArray<PathStep>,
  ignoresLoad = false
): ReadonlyArray<Step> => {
  const list = new StepList(workloads, ignoresLoad)
  const firstChange = path.find(({ change }) => change !== undefined)
  const ranksPods = path.some(
    ({ commits, mover }) => mover?.of === "replicasets" && commits.some(({ before }) => before?.kind === "Pod")
  )
  for (const step of path) {
    if (step === firstChange && ranksPods) list.add(ageing)
    if (step.mover !== undefined) list.move(step)
    else if (step.crashed !== undefined) list.crash(step.crashed)
    else if (step.change !== undefined) list.add(step.change.step!)
  }
  list.flush()
  return list.steps
}

/** The step after the path, which lets the run show the violation. No property of a run has the bounds of a rollout. */
const lastStep = ({ id, kind }: RuleProperty, workload: Workload, { least }: WorkloadScope): ReadonlyArray<Step> => {
  if (kind === "eventually") return [{ type: "settle" }]
  const { namespace } = workload.metadata
  const labels = workload.spec.selector!.matchLabels ?? {}
  const expect = (of: string, that: string): ReadonlyArray<Step> => [
    { type: "expect", select: { kind: of, namespace, labels }, that }
  ]
  if (id === "workload.stays-available") {
    return expect("Pod", `objects.filter(p, ready(p) && !has(p.metadata.deletionTimestamp)).size() >= ${least}`)
  }
  if (id === "deployment.max-unavailable-respected") {
    const staying = "[r.spec.replicas, r.status.?availableReplicas.orValue(0)].min()"
    return expect("ReplicaSet", `objects.map(r, ${staying}).sum() >= ${least}`)
  }
  if (id !== "deployment.max-surge-respected" || workload.kind !== "Deployment") return []
  return expect("ReplicaSet", `objects.map(r, r.spec.replicas).sum() <= ${workload.spec.replicas + surgeOf(workload)}`)
}

/** Under a steady load an HPA leaves the size alone. The idle pods of a run would make it scale down. */
export const withoutAutoscalers = ({ autoscalers }: Group, steps: ReadonlyArray<Step>): ReadonlyArray<Step> => {
  const deletions = autoscalers.map((object): Step => ({ type: "delete", target: manifestTarget(object) }))
  return steps.toSpliced(steps[0]?.type === "steer" ? 1 : 0, 0, ...deletions)
}

export interface Replay {
  readonly task: Task
  readonly outcome: Outcome
  /** The run's own violation. A warning has none. */
  readonly violation: Violation | undefined
  /** Why the path does not count. It names the first step that differs. */
  readonly difference: string | undefined
}

export interface Replayed {
  readonly group: Group
  readonly scope: WorkloadScope
  readonly property: RuleProperty
  readonly violation: RuleViolation
}

/** If the nodes of a binding do not tie in the run, it is played again with the load of other pods left open. */
export const replay = async (
  { group, property, scope, violation: { path } }: Replayed,
  base: Omit<Task, "steps">,
  run: (task: Task) => Promise<Outcome>
): Promise<Replay> => {
  const subjects = group.workloads.map(nameOf)
  const play = async (ignoresLoad: boolean): Promise<Replay> => {
    const steps = [
      ...withoutAutoscalers(group, stepsOfPath(group.workloads, path, ignoresLoad)),
      ...lastStep(property, group.workloads[0]!, scope)
    ]
    const task = { ...base, steps, requires: scope.requires }
    const outcome = await run(task)
    if (outcome.missedTurn !== undefined) {
      // Waiting for a turn can cause other violations. One that lasts after the steering has ended is the workload's.
      const hasEnded = steps.slice(outcome.began_ms.length - 1).every(({ type }) => type !== "steer")
      const isLasting = ({ broken }: Violation): boolean => broken.kind === "liveness" && broken.id.startsWith("app.")
      const own = hasEnded && property.isWarning !== true ? outcome.violations.find(isLasting) : undefined
      return { task, outcome, violation: own, difference: own === undefined ? outcome.missedTurn : undefined }
    }
    const violation = outcome.violations.find(({ broken, subject = "" }) => {
      if (broken.id === "app.step-succeeds") return steps[outcome.began_ms.length - 2]?.type === "expect"
      return broken.id === property.id || (property.kind === "eventually" && subjects.includes(subject))
    })
    if (violation !== undefined) return { task, outcome, violation, difference: undefined }
    const another = outcome.violations.find(({ broken }) => broken.id !== "app.step-succeeds")
    if (another !== undefined && property.isWarning !== true) {
      return { task, outcome, violation: another, difference: undefined }
    }
    const other = outcome.violations[0]?.broken.message
    const unconfirmed =
      property.isWarning === true ? undefined : "the simulator took every turn, and did not violate it"
    return { task, outcome, violation, difference: other ?? unconfirmed }
  }
  const strict = await play(false)
  if (strict.difference === undefined || strict.outcome.isStopped) return strict
  return play(true)
}
