/** Runs trials on virtual time in worker processes, because each keeps a core busy. */
import { Effect, type Scope } from "effect"
import type { ScriptObject } from "#model/events/steps.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { type ChoiceSource, choiceFrom } from "#harness/modes/controller/input.ts"
import { runTrial, type TrialPlan, type TrialResult } from "#harness/modes/controller/trials/trial.ts"
import type { Runner } from "#harness/modes/controller/trials/trials.ts"
import type { Workload } from "#harness/modes/controller/trials/workload.ts"
import { performTasks, taskWorkers } from "#harness/processes/task-workers.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"
import { Stalled } from "#harness/external/virtual-time/stall.ts"
import { defaultWorld } from "#harness/manifests/world-settings.ts"

/** Properties are functions, so each worker loads its own. */
interface Setup {
  readonly workload: Omit<Workload, "choice">
  readonly source: ChoiceSource
}
/** What differs between the workloads of a campaign. `added` has the objects that the setup's application lacks. */
interface Variation extends Pick<Workload, "initial" | "isGenerated" | "scheduled" | "shipped" | "steps" | "world"> {
  readonly added: ReadonlyArray<ScriptObject>
}
type Task = Omit<TrialPlan, "workload"> & { readonly variation: Variation }
type Outcome = Omit<TrialResult, "plan"> | { readonly stalled: string }

/** The input is large. Only traces, the log, --self-check and the masking of Secrets in messages need it. */
const needsInput = (
  { examined, hasDigest, reference }: TrialPlan,
  { broken, noted }: Omit<TrialResult, "plan">
): boolean => broken !== undefined || noted.length > 0 || hasDigest === true || (reference ?? examined) === undefined

const withoutContent = ({ external: _external, script: _script, ...input }: RunInput): RunInput => input

/** At most `jobs` trials may be open at one time. */
export const runnerOf = (
  { choice: _choice, ...workload }: Workload,
  source: ChoiceSource,
  jobs: number,
  onLost: (reason: string) => void
): Effect.Effect<Runner, never, Scope.Scope> =>
  Effect.gen(function* () {
    if (jobs === 1 || workload.virtual === undefined) return runTrial
    const setup: Setup = { workload, source }
    const args = ["check", "--worker", "controller"]
    const delegate = yield* taskWorkers<Task, Outcome>({ args, setup, count: jobs, onLost, youngGeneration_mib: 32 })
    return async (plan: TrialPlan, signal: AbortSignal) => {
      const { workload: own, ...rest } = plan
      const { application, initial, isGenerated, scheduled = [], shipped, steps, world = defaultWorld } = own
      const added = application.objects.filter((object) => !workload.application.objects.includes(object))
      const variation = { added, initial, isGenerated, scheduled, shipped, steps, world }
      const outcome = signal.aborted ? undefined : await Effect.runPromise(delegate({ ...rest, variation }, signal))
      if (outcome === undefined) return runTrial(plan, AbortSignal.abort())
      if ("stalled" in outcome) throw new Stalled(outcome.stalled)
      knownSecrets.add(outcome.input)
      return { ...outcome, plan }
    }
  })

const prepare = async ({ source, workload }: Setup): Promise<(task: Task, signal: AbortSignal) => Promise<Outcome>> => {
  const choice = await choiceFrom(source)
  return async ({ variation: { added, ...varied }, ...rest }, signal) => {
    const application = { ...workload.application, objects: [...added, ...workload.application.objects] }
    try {
      const plan = { ...rest, workload: { ...workload, ...varied, application, choice } }
      const { plan: _plan, ...outcome } = await runTrial(plan, signal)
      return needsInput(plan, outcome) ? outcome : { ...outcome, input: withoutContent(outcome.input) }
    } catch (error) {
      if (error instanceof Stalled) return { stalled: error.message }
      throw error
    }
  }
}

/** The worker's side. It resolves when its parent is gone. */
export const serveParent = (): Promise<void> => Effect.runPromise(performTasks(prepare))
