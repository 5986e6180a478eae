/** Replays the chart vectors as another implementation would: by the states, the obligations and the refusals. */
import { isDeepStrictEqual } from "node:util"
import {
  type AnyEventObject,
  type AnyMachineSnapshot,
  type AnyStateMachine,
  initialTransition,
  transition
} from "xstate"
import { charts } from "#model/cluster.ts"
import { chartVectors, type Offered, type Step } from "#harness/spec/chart-vectors.ts"

const received = ({ actor, at_ms, clock_ms, entity, event, seq }: Offered): AnyEventObject => ({
  seq,
  at_ms,
  clock_ms,
  actor,
  entity,
  ...event
})

interface Action {
  readonly type: string
  readonly params: { readonly event: unknown }
}

const passes = (chart: AnyStateMachine, steps: ReadonlyArray<Step>, refused?: Offered): boolean => {
  let snapshot: AnyMachineSnapshot = initialTransition(chart, {} as never)[0]
  const accepts = (offered: Offered): boolean => chart.getTransitionData(snapshot, received(offered)).length > 0
  for (const step of steps) {
    if (!accepts(step)) return false
    const [next, actions] = transition(chart, snapshot, received(step)) as [AnyMachineSnapshot, Array<Action>]
    const emits = actions.filter(({ type }) => type === "xstate.emit").map(({ params }) => params.event)
    if (!isDeepStrictEqual([next.value, JSON.parse(JSON.stringify(emits))], [step.state, step.emits ?? []]))
      return false
    snapshot = next
  }
  return refused === undefined || !accepts(refused)
}

/** For each chart, a test that returns true if the chart passes its vectors. */
export const chartVectorTests = (): ReadonlyArray<() => boolean> =>
  Object.entries(charts).map(([name, chart]) => {
    const { accepted, rejected } = chartVectors(name)
    return () =>
      accepted.every(({ steps }) => passes(chart, steps)) &&
      rejected.every(({ event, steps }) => passes(chart, steps, event))
  })
