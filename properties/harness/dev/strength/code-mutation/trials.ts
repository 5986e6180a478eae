/** Runs a component's generated runs with and without a mutant, and classifies the mutant. */
import { createHash } from "node:crypto"
import { runInNewContext } from "node:vm"
import { INSTRUMENTER_CONSTANTS, type InstrumenterContext } from "@stryker-mutator/api/core"
import { charts } from "#model/cluster.ts"
import { properties } from "#properties/all.ts"
import { componentRun } from "#properties/harness/engine/campaign/component-run.ts"
import { Conformance } from "#properties/harness/engine/check/conformance.ts"
import type { DirectedRun } from "#properties/harness/engine/generators/directed/director.ts"
import { Tried } from "#properties/harness/engine/generators/directed/tried.ts"
import type { RunInput } from "#properties/harness/engine/generators/run-input.ts"
import { Run } from "#properties/harness/engine/run.ts"
import {
  type Baseline,
  classify,
  type Outcome,
  type Trial
} from "#properties/harness/dev/strength/code-mutation/outcomes.ts"
import type { MutatedComponent } from "#properties/harness/dev/strength/code-mutation/sample.ts"
import { encodeLine } from "#traces/format.ts"

/** A mutant that runs or emits this much more than the original is in an endless loop. */
const runawayFactor = 100 // ASSUMED
const hits_min = 1_000_000 // ASSUMED
const extraEvents_max = 200_000 // ASSUMED: the heartbeats of a whole healed phase are fewer.
/** The last resort, for a loop that neither emits events nor contains the mutant. */
const timeout_ms = 120_000 // ASSUMED

const switches = Reflect.get(globalThis, INSTRUMENTER_CONSTANTS.NAMESPACE) as InstrumenterContext
const evaluatedAtLoad: ReadonlySet<string> = new Set(Object.keys(switches.mutantCoverage?.static ?? {}))

/** True for code that runs when its module is loaded. A switch that is set later would not change it. */
export const isStatic = (id: string): boolean => evaluatedAtLoad.has(id)

interface DirectedBaseline extends Baseline {
  readonly input: RunInput
  /** Generates the run again. Its director follows a mutant's events, as it would in a campaign. */
  readonly again: () => DirectedRun
}

const simulate = ({ director, input }: DirectedRun, events_max = Infinity): Trial & { readonly input: RunInput } => {
  const hash = createHash("sha1")
  let events = 0
  const run = new Run(input, {
    properties,
    director,
    judge: () => new Conformance({ charts }),
    record: (line) => {
      events++
      hash.update(encodeLine(line))
    }
  })
  while (run.step()) {
    if (events > events_max) return { input, events, digest: "", failure: "endless events" }
  }
  const { broken } = run.result()
  return { input: run.input, events, digest: hash.digest("hex"), failure: broken && `${broken.kind} ${broken.id}` }
}

/** Makes a run without a mutant, and counts how often it executes the place of each. `name` must be unique. */
export const withHits = <Result>(name: string, trial: () => Result): Result & Pick<Baseline, "hits"> => {
  switches.currentTestId = name
  const result = trial()
  delete switches.currentTestId
  return { ...result, hits: switches.mutantCoverage?.perTest[name] ?? {} }
}

/** Generates runs without a mutant until they have this many events. */
export const baselinesOf = (
  component: MutatedComponent,
  seed: number,
  events_min: number
): ReadonlyArray<DirectedBaseline> => {
  const baselines: Array<DirectedBaseline> = []
  const tried = new Tried()
  for (let events = 0; events < events_min; events += baselines.at(-1)!.events) {
    const index = baselines.length
    const before = tried.copy()
    const again = (): DirectedRun => componentRun(component, seed, index, before.copy())
    const trial = withHits(`${component} ${index}`, () => simulate(componentRun(component, seed, index, tried)))
    baselines.push({ ...trial, index, again })
  }
  return baselines
}

/** `trial` gets the most events that the run may have. */
export const withMutant = (id: string, { events, hits }: Baseline, trial: (events_max: number) => Trial): Trial => {
  switches.activeMutant = id
  switches.hitCount = 0
  switches.hitLimit = Math.max(hits_min, runawayFactor * hits[id]!)
  try {
    // Only a script's timeout can interrupt synchronous code.
    return runInNewContext(
      "trial()",
      { trial: () => trial(events + extraEvents_max) },
      { timeout: timeout_ms }
    ) as Trial
  } catch (error) {
    return { events: 0, digest: "", failure: `exception ${String(error).split("\n")[0]}` }
  } finally {
    delete switches.activeMutant
  }
}

export const testMutant = (id: string, baselines: ReadonlyArray<DirectedBaseline>): Outcome =>
  classify(id, baselines, {
    mutated: (baseline) => withMutant(id, baseline, (events_max) => simulate(baseline.again(), events_max)),
    original: ({ again }) => simulate(again())
  })
