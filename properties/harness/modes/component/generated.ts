/** The generated runs of `check --without`. Each depends only on the seed and its index. */
import type { Replaced } from "#model/events/replaceable.ts"
import { type RunSource, sourcesAbout, sourcesWithoutArea } from "#harness/search/campaign/run-sources.ts"
import { generateRun } from "#harness/generate.ts"
import { generateRealTimeRun, usesCloud } from "#harness/generate/component-runs.ts"
import type { Director } from "#harness/generate/directed/director.ts"
import { etcdRigOf, realMembers } from "#harness/generate/directed/etcd-rig.ts"
import { Random } from "#harness/generate/directed/random.ts"
import { Tried } from "#harness/generate/directed/tried.ts"
import { type FocusArea, onlyAbout } from "#harness/generate/focus-areas.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import {
  directorWithRelays,
  type ExternalClock,
  withExternalProcesses
} from "#harness/external/server/without-input.ts"

export interface PlannedRun {
  readonly input: RunInput
  readonly director?: Director
}

export interface Generation {
  readonly replaced: Replaced
  readonly clock: ExternalClock
  readonly seed: number
  readonly index: number
  readonly about: FocusArea
  /** The time that a run in real time may take. */
  readonly limit_ms: number
}

/** The share of runs of the whole cluster. The others are life-cycle runs, which cost less. */
const wholeClusterShare = 1 / 6 // ASSUMED
/** The scheduler shares its focus areas with components whose runs aim their faults elsewhere. */
const ownSourceFactor = 4 // ASSUMED

/** The rig of etcd has no API server. */
const sourceFor = (random: Random, { about, replaced }: Generation): RunSource | undefined => {
  const underPressure = replaced === "kubelet" && about === "evictions" ? sourcesWithoutArea(replaced) : []
  const sources = [...sourcesAbout(about, false), ...underPressure].filter(({ component }) => component !== "etcd")
  if (sources.length === 0 || random.chance(wholeClusterShare)) return undefined
  return random.weighted(sources, ({ component, weight }) => weight * (component === replaced ? ownSourceFactor : 1))
}

export const generatedRun = (generation: Generation): PlannedRun => {
  const { about, clock, index, replaced, seed } = generation
  const adapted = (input: RunInput): RunInput => withExternalProcesses(input, replaced, clock)
  if (clock === "real") return { input: adapted(generateRealTimeRun(seed, index, replaced, generation)) }
  const random = new Random(seed, `run ${index}`)
  if (replaced === "etcd") {
    const { director, input } = etcdRigOf(realMembers, random)
    return { input: adapted(input), director }
  }
  const source = sourceFor(random, generation)
  if (source === undefined) {
    const weights = new Map([...onlyAbout(about), ["run:cloud", Number(usesCloud(replaced))]])
    return { input: adapted(generateRun(seed, index, { weights })) }
  }
  const { director, input } = source.generate(random, new Tried())
  return { input: adapted(input), director: directorWithRelays(director, replaced) }
}
