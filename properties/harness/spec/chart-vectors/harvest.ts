/**
 * Collects event sequences from simulated runs, as the first candidates for vectors. For each transition it keeps the
 * shortest histories of an instance that end in that transition.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { charts } from "#model/cluster.ts"
import type { Line } from "#model/events.ts"
import { compile, type Instance } from "#harness/checks/conformance/compile.ts"
import { generateWholeRun } from "#harness/generate.ts"
import { examples } from "#harness/generate/corpus.ts"
import { focusAreaNames, onlyAbout } from "#harness/generate/focus-areas.ts"
import { run } from "#harness/run.ts"
import { simulatorVersion } from "#harness/run/simulator-version.ts"
import { asSeen, type Move, type Sequence } from "#harness/spec/chart-vectors/sequence.ts"

/** Sequences by chart. */
export type Harvest = Readonly<Record<string, ReadonlyArray<Sequence>>>

const runsPerFocusArea = 3
const runsWithoutFocus = 20
const history_max = 300
const variants_max = 12

interface Tracked {
  readonly chart: string
  readonly entity: string
  readonly instance: Instance
  readonly history: Array<Move>
}

/** What distinguishes events that take the same transition: their flags, short words and fields, or their status. */
const variantOf = (event: Move["event"]): string => event.object === undefined
  ? Object.entries(event).map(([key, value]) =>
    typeof value === "boolean" || (typeof value === "string" && /^[a-z]*$/i.test(value)) ? value : key).join()
  : `${event.resource} ${Object.keys(event.object.status ?? {}).join()}`

class Collector {
  /** By chart, then by transitions, then by variant. */
  readonly #kept = new Map<string, Map<string, Map<string, Sequence>>>()
  readonly #actors = new Map<string, Map<string, Tracked>>()

  begin(): void {
    this.#actors.clear()
  }

  line({ actor, chart, clock_ms, entity, event }: Line): void {
    if (charts[chart] === undefined) return
    let instances = this.#actors.get(actor)
    if (instances === undefined) this.#actors.set(actor, instances = new Map())
    const key = `${chart} ${entity}`
    if (!instances.has(key)) {
      instances.set(key, { chart, entity, instance: compile(charts[chart]).start(), history: [] })
    }
    if (!this.#step(instances.get(key)!, { clock_ms, actor, entity, event })) instances.delete(key)
    else if (instances.get(key)!.instance.configuration.tags.has("gone")) instances.delete(key)
    if (chart !== "hardware.process") return
    const hasEnded = event.type === "process.crashed" || event.type === "process.stopped"
    for (const [name, tracked] of this.#actors.get(entity) ?? []) {
      const isTaken = this.#step(tracked, { clock_ms, actor: entity, entity: tracked.entity, event })
      if (isTaken ? tracked.instance.configuration.tags.has("gone") : hasEnded) this.#actors.get(entity)!.delete(name)
    }
  }

  #step({ chart: name, history, instance }: Tracked, move: Move): boolean {
    const chart = compile(charts[name]!)
    const { event, ...envelope } = move
    if (!chart.step(instance, { ...envelope, ...event })) return false
    const isObject = event.type.startsWith("object.")
    if (isObject && history.length > 2) history.splice(0, Infinity, asSeen(history.at(-1)!))
    if (history.length >= history_max) return true
    history.push(move)
    let ofChart = this.#kept.get(name)
    if (ofChart === undefined) this.#kept.set(name, ofChart = new Map())
    const key = chart.taken!.transitions.map(({ index }) => index).join()
    let variants = ofChart.get(key)
    if (variants === undefined) ofChart.set(key, variants = new Map())
    const variant = variantOf(event)
    const known = variants.get(variant)
    if (known === undefined ? variants.size < variants_max : history.length < known.length) {
      variants.set(variant, [...history])
    }
    return true
  }

  get harvest(): Harvest {
    return Object.fromEntries([...this.#kept].map(([name, byTransitions]) =>
      [name, [...byTransitions.values()].flatMap((variants) => [...variants.values()])]))
  }
}

const collect = (): Harvest => {
  const collector = new Collector()
  const generated = [...Array.from({ length: runsWithoutFocus }, (_, index) => generateWholeRun(1, index)),
    ...focusAreaNames.flatMap((area, seed) => Array.from({ length: runsPerFocusArea }, (_, index) =>
      generateWholeRun(seed, index, { weights: onlyAbout(area) })))]
  for (const input of [...examples().map((one) => one.input), ...generated]) {
    collector.begin()
    run(input, { properties: [], record: (line) => collector.line(line) })
  }
  return collector.harvest
}

/** Simulates once for each version of the simulator, and keeps the result in the temporary directory. */
export const harvest = (log: (line: string) => void): Harvest => {
  const cache = join(tmpdir(), `plimsoll-chart-vectors-${simulatorVersion}.json`)
  if (!existsSync(cache)) {
    log(`Simulating runs to collect events into ${cache}`)
    writeFileSync(cache, JSON.stringify(collect()))
  }
  return JSON.parse(readFileSync(cache, "utf8")) as Harvest
}
