/** Collects views and allowed writes from simulated runs. It keeps those with a new field, word or branch. */
import { specifiedName } from "#model/controllers/names.ts"
import type { AnyWrite } from "#model/specification.ts"
import { recordingReads, type Read } from "#properties/framework/specification/reads.ts"
import { generateWholeRun } from "#harness/generate.ts"
import { focusAreaNames, onlyAbout } from "#harness/generate/focus-areas.ts"
import { sessions } from "#harness/generate/sessions.ts"
import { run } from "#harness/run.ts"
import { casesIn, suites } from "#properties/cases/suites.ts"
import { inputOf } from "#harness/suite/input.ts"
import { branchesOf } from "#harness/spec/decision-vectors/clauses.ts"
import { type Collections, isList, isObject, toJson } from "#harness/spec/decision-vectors/json-form.ts"
import { plainFormOf } from "#harness/spec/decision-vectors/plain-views.ts"
import { type Results, resultsOf, signatureOf } from "#harness/spec/decision-vectors/results.ts"
import type { Decider } from "#harness/spec/decisions.ts"
import type { Json, JsonObject } from "#harness/spec/shape.ts"
import type { AnyComponent } from "#properties/framework/specification/component.ts"
import { sessionRun } from "#harness/generate/session-run.ts"

export type Sample = { readonly view: JsonObject; readonly write?: JsonObject }

export interface Harvest {
  readonly samples: ReadonlyArray<Sample>
  readonly collections: Collections
}

const bytes_max = 24_000
const samplesPerRun_max = 8
const pairsOfRuns_max = 6
/** A focus area ends with the first two runs that have fewer new samples than this. */
const newSamples_min = 10

/** Adds each field's path, with its value if that is a flag, a capitalized word or a small count. */
const addFeatures = (json: Json, path: string, features: Set<string>): Set<string> => {
  if (isList(json)) {
    features.add(`${path} ${Math.min(json.length, 2)}`)
    for (const item of json) addFeatures(item, `${path}.*`, features)
  } else if (isObject(json)) {
    for (const [key, field] of Object.entries(json)) addFeatures(field, `${path}.${key.replace(/\d+/g, "")}`, features)
  } else features.add(/^([A-Z][A-Za-z]*|true|false|0)$/.test(String(json)) ? `${path} ${json}` : path)
  return features
}

class Collector implements Harvest {
  readonly samples: Array<Sample> = []
  readonly collections: Collections = {}
  readonly #decider: Decider
  readonly #results: Results
  readonly #features = new Set<string>()
  /** By signature: how many samples the current run has offered. */
  readonly #offered = new Map<string, number>()

  constructor(decider: Decider) {
    const { specification } = decider.component
    this.#decider = decider
    this.#results = resultsOf({ ...decider, component: { ...decider.component, specification } })
  }

  beginRun(): void {
    this.#offered.clear()
  }

  offer(view: unknown, write?: AnyWrite): void {
    const evaluate = (one: unknown): ReturnType<Results[keyof Results]> =>
      write === undefined ? this.#results.ofWork(one) : this.#results.ofWrite(one, write)
    const result = evaluate(view)
    if ("unmet" in result && result.unmet.length > 0) return
    const signature = signatureOf(result)
    const offered = (this.#offered.get(signature) ?? 0) + 1
    this.#offered.set(signature, offered)
    // Later samples of a run are taken more and more rarely.
    if (offered > samplesPerRun_max && !Number.isInteger(Math.sqrt(offered))) return
    const plain = plainFormOf(this.#decider.name).toPlain(view as never, evaluate)
    const sample = toJson({ view: plain, write }, this.collections)
    if (JSON.stringify(sample).length > bytes_max) return
    const known = this.#features.size
    addFeatures(sample, signature, this.#features)
    const reads: Array<Read> = []
    const recorded = recordingReads({ view: plain, write }, (read) => reads.push(read))
    const copy = plainFormOf(this.#decider.name).toView(recorded.view as never)
    if (write === undefined) this.#results.ofWork(copy)
    else this.#results.ofWrite(copy, recorded.write!)
    for (const branch of branchesOf(reads)) this.#features.add(branch)
    if (this.#features.size > known) this.samples.push(sample as Sample)
  }
}

/** Makes the checks of the component show each view to the collector. */
const intercept = ({ component }: Decider, collector: Collector): void => {
  const { observer, specification } = component
  const intercepted: Pick<AnyComponent, "observer" | "specification"> = {
    specification: {
      ...specification,
      due: (view) => {
        collector.offer(view)
        return specification.due(view)
      }
    },
    observer: (history) => {
      const own = observer(history)
      const decisionAt = own.decisionAt.bind(own)
      return Object.assign(own, {
        decisionAt: ((line) => {
          const decision = decisionAt(line)
          if (decision === undefined || !("write" in decision)) return decision
          const someView: typeof decision.someView = (allows) =>
            decision.someView((view) => {
              collector.offer(view, decision.write)
              return allows(view)
            })
          return { ...decision, someView }
        }) satisfies typeof decisionAt
      })
    }
  }
  Object.assign(component, intercepted)
}

export const harvest = (
  deciders: ReadonlyArray<Decider>,
  log: (line: string) => void,
  areas = focusAreaNames
): Record<string, Harvest> => {
  const originals = deciders.map(({ component }) => ({ ...component }))
  const collectors = deciders.map((decider) => new Collector(decider))
  deciders.forEach((decider, index) => intercept(decider, collectors[index]!))
  const properties = deciders.flatMap((decider) => decider.properties)
  const count = (): number => collectors.reduce((sum, { samples }) => sum + samples.length, 0)
  const own = suites.filter(({ component }) => deciders.some(({ owner }) => owner === specifiedName(component)))
  for (const suiteCase of own.flatMap(casesIn).filter(({ feature, group }) => feature === group)) {
    for (const collector of collectors) collector.beginRun()
    run(inputOf([suiteCase], 1), { properties })
  }
  for (const topic of Object.keys(sessions)) {
    for (const collector of collectors) collector.beginRun()
    for (const seed of [1, 2]) run(sessionRun(topic, seed), { properties })
  }
  for (const area of areas) {
    const seed = focusAreaNames.indexOf(area)
    for (let index = 0, before = -Infinity; index < pairsOfRuns_max && count() - before >= newSamples_min; index++) {
      before = count()
      for (const collector of collectors) collector.beginRun()
      for (const offset of [0, 1])
        run(generateWholeRun(seed, 2 * index + offset, { weights: onlyAbout(area) }), { properties })
    }
    log(`${count()} samples after the runs about ${area}`)
  }
  deciders.forEach(({ component }, index) => Object.assign(component, originals[index]))
  return Object.fromEntries(
    deciders.map(({ name }, index) => [
      name,
      { samples: collectors[index]!.samples, collections: collectors[index]!.collections }
    ])
  )
}
