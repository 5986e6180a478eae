/** Plays the upgrade again with the remedies of its violations, so that the report recommends only what works. */
import { isDeepStrictEqual } from "node:util"
import type { Step, StepOf } from "#model/events/steps.ts"
import { isKind } from "#model/kinds.ts"
import { upgradeClaims } from "#properties/application/forecast/claims.ts"
import type { Harm } from "#properties/application/forecast/harms.ts"
import { moreNodesFor } from "#properties/application/forecast/remedies.ts"
import type { Remedy } from "#properties/framework/diagnosis.ts"
import { refText } from "#properties/framework/object-ref.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { patchStepOf } from "#harness/modes/manifests/verified-remedy.ts"
import { inputOf } from "#harness/modes/manifests/forecast/plan.ts"
import type { Played } from "#harness/modes/manifests/forecast/play.ts"
import type { Result } from "#harness/modes/manifests/forecast/results.ts"
import type { LoadedSnapshot } from "#harness/manifests/snapshot.ts"

/** The verified remedies, by `remedyKey`. */
export type Remedies = ReadonlyMap<string, Remedy>

/** Resolves to undefined if there is no time for the run. The steps before `firstStep` only prepare the cluster. */
type Replay = (input: RunInput, firstStep: number) => Promise<Played | undefined>

export const remedyKey = ({ disruption, harm }: Result): string => `${disruption.title} ${harm.kind} ${harm.subject}`

const lowered = (sentence: string): string => sentence[0]!.toLowerCase() + sentence.slice(1)

const patchOf = ({ diagnosis }: Harm): StepOf<"patch"> | undefined => diagnosis && patchStepOf(diagnosis)

/** The runs of one upgrade. All violations share a run with the same surge and with or without all patches. */
class Trials {
  readonly #runs = new Map<string, Played | undefined>()
  readonly #results: ReadonlyArray<Result>
  readonly #loaded: LoadedSnapshot
  readonly #replay: Replay
  readonly step: StepOf<"replaceNodes">

  /** `results` are of one disruption. */
  constructor(results: ReadonlyArray<Result>, loaded: LoadedSnapshot, replay: Replay) {
    this.#results = results
    this.#loaded = loaded
    this.#replay = replay
    this.step = results[0]!.disruption.input.script!.steps.find((step) => step.type === "replaceNodes")!
  }

  /** Two patches of one object may conflict, so only the first is played. */
  get patches(): ReadonlyArray<StepOf<"patch">> {
    const all = this.#results.flatMap(({ harm }) => patchOf(harm) ?? [])
    return [...Map.groupBy(all, ({ target }) => refText(target)).values()].map(([first]) => first!)
  }

  /** False too if the run did not take place, or did not reach its end. */
  async prevents(harm: Harm, isPatched: boolean, surge: number): Promise<boolean> {
    const key = `${isPatched} ${surge}`
    if (!this.#runs.has(key)) {
      const first: ReadonlyArray<Step> = isPatched ? [...this.patches, { type: "settle", untilQuiet: true }] : []
      const input = inputOf(this.#loaded, [...first, { ...this.step, surge }], this.#results[0]!.disruption.input.seed)
      this.#runs.set(key, await this.#replay(input, first.length + 1))
    }
    const played = this.#runs.get(key)
    if (played === undefined || played.undecided.length > 0) return false
    const remains = played.harms
      .filter(({ subject, workload }) => subject === harm.subject || workload === harm.workload)
      // A loss of data has a remedy of its own.
      .filter(({ kind }) => (kind === "data-lost") === (harm.kind === "data-lost"))
      .some(({ kind }) => upgradeClaims.some(({ harms }) => harms.includes(kind)))
    return !remains
  }
}

/** Undefined if no change that can be played prevents the harm. */
const remedyOf = async (harm: Harm, trials: Trials, loaded: LoadedSnapshot): Promise<Remedy | undefined> => {
  const { procedure, remedy } = harm
  const { patches, step } = trials
  const patch = harm.diagnosis?.remedy?.patch
  const isPlayable = patches.some((played) => isDeepStrictEqual(played, patchOf(harm)))
  const patchWorks = isPlayable && (await trials.prevents(harm, true, step.surge))
  if (procedure !== undefined && (await trials.prevents(harm, false, procedure.surge))) {
    return patchWorks ? { says: `${remedy} Or ${lowered(procedure.says)}.`, patch } : { says: `${procedure.says}.` }
  }
  if (patchWorks) return { says: remedy, patch }
  const node = loaded.topology.snapshot.objects
    .filter((object) => isKind(object, "Node"))
    .find(({ metadata }) => metadata.name === harm.nodes[0])
  const more = moreNodesFor(node, step)
  const bothWork = isPlayable && (await trials.prevents(harm, true, more.surge))
  return bothWork ? { says: `${remedy} Also ${lowered(more.says)}.`, patch } : undefined
}

export const playedRemedies = async (
  results: ReadonlyArray<Result>,
  loaded: LoadedSnapshot,
  replay: Replay
): Promise<Remedies> => {
  const remedies = new Map<string, Remedy>()
  const failures = results.filter(({ claim, harm }) => upgradeClaims.includes(claim!) && harm.kind !== "hazard")
  for (const group of Map.groupBy(failures, ({ disruption }) => disruption.name).values()) {
    const trials = new Trials(group, loaded, replay)
    for (const result of group) {
      const remedy = await remedyOf(result.harm, trials, loaded)
      if (remedy !== undefined) remedies.set(remedyKey(result), { ...remedy, isVerified: true })
    }
  }
  return remedies
}
