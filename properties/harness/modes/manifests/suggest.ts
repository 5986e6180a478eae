/** Searches for the smallest edit with which a counterexample and the single disruptions hold. */
import { isSteered } from "#model/events/steps.ts"
import type { Accepted, ScriptObject } from "#model/events/steps.ts"
import { resourcesFor } from "#model/kinds/catalogue.ts"
import type { Result } from "#harness/modes/manifests/application.ts"
import type { Counterexample } from "#harness/modes/manifests/counterexample.ts"
import { rollable } from "#harness/manifests/application/objects.ts"
import {
  acceptable,
  hasFailed,
  keyOf,
  type Plan,
  planFor,
  type Task,
  workloadsOf
} from "#harness/manifests/application/plan.ts"
import type { Application } from "#harness/manifests/application/prepare.ts"
import { resilienceOf, type Row } from "#harness/modes/manifests/resilience.ts"
import { runsOf, runStages } from "#harness/modes/manifests/stages.ts"
import { diffOf, type Edit, edited, type ObjectDiff, overlap, sizeOf } from "#harness/modes/manifests/suggest/edit.ts"
import { editsFor } from "#harness/modes/manifests/suggest/remedies.ts"
import { isUpgrade, upgradeStep } from "#harness/manifests/application/upgrade-steps.ts"
import { withTimeLimit } from "#harness/processes/signals.ts"
import { subjectOf } from "#harness/run/script/apply.ts"

export interface Fix {
  readonly diff: ReadonlyArray<ObjectDiff>
  /** The table of the edited application. */
  readonly resilience: ReadonlyArray<Row>
  /** The number of single disruptions that held. */
  readonly disruptions: number
}
export interface Suggestion {
  readonly fix: Fix | undefined
  /** The number of edits that were tried to the end. */
  readonly tried: number
  readonly isOutOfTime: boolean
}

const combined_max = 4
const candidates_max = 2_000

const singleEdits = (found: Counterexample, objects: ReadonlyArray<ScriptObject>): ReadonlyArray<Edit> => {
  const concerned = workloadsOf(found)
  return rollable(objects)
    .filter((workload) => concerned.includes(subjectOf(workload)))
    .flatMap((workload) => editsFor(found.broken.id, workload, objects))
}

/** True if --suggest has an edit to try. */
export const hasEdits = (found: Counterexample, objects: ReadonlyArray<ScriptObject>): boolean =>
  singleEdits(found, objects).some((edit) => sizeOf(objects, edit) > 0)

/** Each edit and each combination of edits, the shortest diff first. */
const candidatesFor = (found: Counterexample, objects: ReadonlyArray<ScriptObject>): ReadonlyArray<Edit> => {
  let combinations = [{ edit: [] as Edit, size: 0, parts: 0 }]
  for (const single of singleEdits(found, objects)) {
    const added = sizeOf(objects, single)
    if (added === 0) continue
    const extended = combinations
      .filter(({ edit, parts }) => parts < combined_max && !overlap(edit, single))
      .map(({ edit, parts, size }) => ({ edit: [...edit, ...single], size: size + added, parts: parts + 1 }))
    combinations = [...combinations, ...extended]
      .sort((a, b) => a.size - b.size || a.parts - b.parts)
      .slice(0, candidates_max)
  }
  return combinations.slice(1).map(({ edit }) => edit)
}

/** An edit may add an object of a kind that the cluster did not serve. */
const serving = ({ topology, ...application }: Application, objects: ReadonlyArray<ScriptObject>): Application => ({
  ...application,
  // Helm has not deployed the edited objects, so they are applied as rendered manifests are.
  helm: undefined,
  topology: { ...topology, resources: [...new Set([...(topology.resources ?? []), ...resourcesFor(objects)])] }
})

const planWith = (edit: Edit, plan: Plan): Plan => {
  const objects = edited(plan.application.objects, edit)
  const upgrade = plan.upgrade && {
    ...plan.upgrade,
    from: serving(plan.upgrade.from, objects),
    helm: undefined,
    to: edited(plan.upgrade.to, edit)
  }
  return { ...planFor(serving({ ...plan.application, objects }, objects), plan), upgrade, failFast: true }
}

const counterexampleTask = ({ requires, seed, steps }: Counterexample, { upgrade, waived = [] }: Plan): Task => ({
  application: steps.some(isUpgrade) ? upgrade!.from : undefined,
  steps: steps.map((step) => (isUpgrade(step) ? upgradeStep(upgrade!) : step)),
  seed,
  requires,
  accepted: waived
})

/** The findings that a fix may leave. An accepted problem of the same object would hide this one. */
const otherFindings = (found: Counterexample, { allowed, findings, omitted }: Result): ReadonlyArray<Accepted> => {
  const others = [...findings, ...omitted].filter(
    (other) => keyOf(other) !== keyOf(found) && (other.subject !== found.subject || other.broken.kind === "safety")
  )
  return acceptable([...others, ...allowed])
}

/** An edit changes which orders of steps there are, so a steered run does not verify it, and a new search does. */
const cures = async (found: Counterexample, plan: Plan): Promise<boolean> => {
  if (isSteered(found.steps)) {
    const { tasks = [], undecided = [] } = (await plan.search?.(plan, new Set())) ?? {}
    return tasks.length + undecided.length === 0 && !plan.signal.aborted
  }
  const { rejections, undecided, violations } = await plan.run(counterexampleTask(found, plan), plan.signal)
  return rejections.length + undecided.length + violations.length === 0
}

const verified = async (
  edit: Edit,
  found: Counterexample,
  result: Result,
  original: Plan,
  stop: AbortSignal
): Promise<Fix | undefined> => {
  const plan = { ...planWith(edit, original), waived: otherFindings(found, result) }
  if (!(await cures(found, { ...plan, signal: stop }))) return undefined
  const stages = await runStages(plan, { stop, baseline: result.baseline })
  const hasHeld = runsOf(stages).every((ran) => !hasFailed(ran) && ran.outcome.undecided.length === 0)
  if (!hasHeld || stages.unfinished !== undefined) return undefined
  return {
    diff: diffOf(original.application.objects, edit),
    resilience: resilienceOf(stages.single),
    disruptions: stages.single.length
  }
}

/** The workloads that have no ready replica at some time during a rollout. */
const downInRollouts = (rows: ReadonlyArray<Row>): ReadonlyArray<string> =>
  rows.flatMap(({ subject, under: { rollout } }) =>
    rollout && "replicas" in rollout && rollout.replicas.fewest === 0 && rollout.replicas.before > 1 ? subject : []
  )

/** A fix that stops all replicas of a replicated workload in each rollout is given only if no other is found. */
const suggestionFor = async (
  found: Counterexample,
  result: Result,
  plan: Plan,
  stop: AbortSignal
): Promise<Suggestion> => {
  const alreadyDown = downInRollouts(result.resilience)
  let fallback: { readonly edit: Edit; readonly fix: Fix } | undefined
  let tried = 0
  for (const edit of candidatesFor(found, plan.application.objects)) {
    if (fallback?.edit.every((change) => edit.includes(change)) === true) continue
    plan.progress(1, `trying edit ${tried + 1} for ${found.broken.id}`)
    const fix = await verified(edit, found, result, plan, stop)
    if (fix === undefined && stop.aborted) return { fix: fallback?.fix, tried, isOutOfTime: true }
    tried++
    if (fix === undefined) continue
    const causesOutage = downInRollouts(fix.resilience).some((subject) => !alreadyDown.includes(subject))
    if (!causesOutage) return { fix, tried, isOutOfTime: false }
    fallback ??= { edit, fix }
  }
  return { fix: fallback?.fix, tried, isOutOfTime: false }
}

/** One suggestion for each finding. The findings share the time. */
export const suggestFixes = async (
  result: Result,
  plan: Plan,
  limit_ms: number
): Promise<ReadonlyArray<Suggestion>> => {
  const end_ms = performance.now() + limit_ms
  const suggestions: Array<Suggestion> = []
  for (const [index, found] of result.findings.entries()) {
    const share_ms = (end_ms - performance.now()) / (result.findings.length - index)
    suggestions.push(await suggestionFor(found, result, plan, withTimeLimit(plan.signal, share_ms)))
  }
  return suggestions
}
