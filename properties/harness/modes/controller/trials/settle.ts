/** Waits for the end of a step in real time, where only its silence shows that a controller is done. */
import { plural } from "#harness/counts.ts"
import { namedRequest } from "#harness/modes/controller/trials/request-name.ts"
import { periodic_ms } from "#harness/modes/controller/trials/observer.ts"
import type { Violation } from "#harness/modes/controller/trials/reference.ts"
import { quietPeriods, type Stage, unchanged_min_ms } from "#harness/modes/controller/trials/stage.ts"
import type { State } from "#harness/modes/controller/trials/state.ts"

export interface Expectation {
  /** Says what is wrong with a state. */
  readonly check: (state: State) => Violation | undefined
  /** True if a state that `check` accepts is the final one. */
  readonly isKnown: boolean
  /** True if a state is waited for only briefly. It gets the state's violation, if it has one. */
  readonly isQuick?: ((wrong: Violation | undefined) => boolean) | undefined
  /** Adds to a violation before it is reported. It may act on the controller. */
  readonly explained?: ((wrong: Violation) => Promise<Violation>) | undefined
}

/** ASSUMED: without skipped time. A wrong state outlasts a pod's grace period and the first back-offs of a kubelet. */
const unskipped_min_ms = { expected: 0, unknown: 15_000, wrong: 60_000 }

/** Returns a function that checks the current state, once for each of its versions. */
export const currentViolation = (
  { observer, requests }: Stage,
  { check }: Expectation
): (() => Violation | undefined) => {
  let version = -1
  let violation: Violation | undefined
  return () => {
    const current = observer.commits + observer.tracker.version + requests.version
    if (version !== current) violation = check(observer.tracker.state)
    version = current
    return violation
  }
}

/** Reports a state that has stayed wrong. */
export const reportWrong = async (stage: Stage, { explained }: Expectation, wrong: Violation): Promise<void> =>
  stage.violated(explained === undefined || stage.signal.aborted ? wrong : await explained(wrong))

export const reportNotConverged = (stage: Stage, waited_ms: number, wrong: Violation | undefined): void => {
  const late = `${Math.round(waited_ms / 1_000)} s after`
  const isFirstStart = stage.observer.revisions.length === 1 && stage.observer.timedWrites.length === 0
  if (!stage.isWorking && isFirstStart)
    return stage.cannotStart(`it had read nothing from the cluster ${late} its start`)
  const id = "operator.converges"
  if (!stage.isWorking) return stage.violated({ id, message: `the controller had not begun to work ${late} its start` })
  const [most] = [...Map.groupBy(stage.observer.timedWrites, ({ request }) => request)].sort(
    (a, b) => b[1].length - a[1].length
  )
  const parts = [`objects were still written ${late} the step`, ...(wrong ? [wrong.message] : [])]
  if (most === undefined) return stage.violated({ id, message: parts.join("; ") })
  const { key, resource } = namedRequest(most[0])
  const message = [...parts, `the controller sent "${most[0]}" ${plural(most[1].length, "time")}`].join("; ")
  stage.violated({ id, message, objects: [stage.observer.tracker.refFor(resource, key)] })
}

/** A state that is not wrong must last for `stay_ms`. */
export const settleInRealTime = async (stage: Stage, expectation: Expectation, stay_ms: number): Promise<void> => {
  const { clock, observer } = stage
  const { quiet_ms, skipsTime } = stage.workload
  const wrong = currentViolation(stage, expectation)
  const required_ms = (): number => {
    const minimum = skipsTime ? unchanged_min_ms : unskipped_min_ms
    if (expectation.isQuick?.(undefined) === true) return stage.isClusterBusy ? minimum.unknown : minimum.expected
    // A machine needs minutes to boot and to start its pods.
    if (wrong() !== undefined) return observer.hasClusterFault ? unchanged_min_ms.wrong : minimum.wrong
    return expectation.isKnown ? minimum.expected : minimum.unknown
  }
  const limit_ms = quietPeriods.limit * quiet_ms * (skipsTime ? 1 : 10)
  const began_ms = clock.now_ms()
  // Each of many faults in one step takes its own time.
  const end_ms = (): number => Math.max(began_ms, observer.lastFault_ms) + limit_ms
  const isOverdue = (): boolean =>
    (stage.isWorking ? Math.max(observer.lastProgress_ms, observer.lastWrite_ms) : clock.now_ms()) > end_ms()
  let hindered_ms = clock.now_ms()
  const isDone = (): boolean => {
    const now_ms = clock.now_ms()
    if (stage.busy > 0 || !stage.isWorking) hindered_ms = now_ms
    const silent_ms = now_ms - Math.max(hindered_ms, observer.lastProgress_ms)
    const isPatient = wrong() !== undefined && expectation.isQuick?.(wrong()) !== true
    return (
      silent_ms >= (isPatient ? quietPeriods.patience * quiet_ms : stay_ms) &&
      now_ms - observer.lastWrite_ms >= Math.min(periodic_ms, stay_ms) &&
      stage.unchanged_ms >= required_ms()
    )
  }
  const skip_ms = (): number => (stage.busy > 0 ? unchanged_min_ms.expected : required_ms())
  await stage.until(() => isOverdue() || isDone(), Infinity, skip_ms)
  if (isOverdue()) return reportNotConverged(stage, limit_ms, wrong())
  if (wrong() !== undefined) await reportWrong(stage, expectation, wrong()!)
}
