/**
 * Crashes the controller-manager after the first write of one of its controllers, after the second, and so on to the
 * last: whoever comes next must bring the cluster to the same end, with no object made or removed more or less.
 * So Sieve looks for "intermediate states" (Sun et al., OSDI 2022), here for all of them. It crashes as soon as the
 * write is committed, before the answer comes: an answer and the next write are of one instant.
 *
 * That holds only where nothing else is decided by time. So the run is played in calm: without faults, its operations
 * one after the other, each when the one before has come to rest even if a crash has had to be overcome.
 */
import type { Line } from "#model/events.ts"
import type { Moment } from "#model/events/moment.ts"
import type { Operation } from "#model/events/operations.ts"
import { leaseDuration_ms } from "#model/limits.ts"
import { drawRun } from "#properties/harness/generators.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import { features } from "#properties/harness/generators/swarm.ts"
import { run, type Broken, type Options } from "#properties/harness/run.ts"
import { differences, type Ending, Endings, type Stored } from "#properties/harness/run/end-state.ts"
import { Names } from "#traces/names.ts"

/** A write of the controller, in stable names. */
export interface Write {
  /** "create pods" */
  readonly what: string
  /** The key that it was about: "default/web-0". */
  readonly of: string
  readonly at_ms: number
  /** Who wrote, and the moment at which it crashes. */
  readonly by: string
  readonly upon: Moment
}
export interface Crash {
  readonly write: Write
  /** Sentences; none: it came to the same. */
  readonly parted: ReadonlyArray<string>
}

/** A lease runs out and is taken over, informers list, and all is done that was to be done. ASSUMED twice that. */
const gap_ms = 4 * leaseDuration_ms
const first_ms = 20_000 // ASSUMED: leaders are elected.
const operations_max = 8 // ASSUMED: a minute each.
const alike_max = 2 // ASSUMED: what differs shows more than what is alike.

/** Races that a user runs on purpose, nodes whose loss is dealt with in minutes, programs that end by themselves. */
const restless =
  /^(run|fault|scenario|about):|^program:(job|crasher|stubborn)|^spec:(badImages|finalizers)|^operation:(pods|nodes?)\./
/** All kinds of operations are as likely: each controller has its own. */
const weights = new Map([...features.keys()].flatMap((feature): ReadonlyArray<[string, number]> =>
  restless.test(feature) ? [[feature, 0]] : feature.startsWith("operation:") ? [[feature, 0.6]] : []))
/** Now and then a run is about volumes, which others have nothing to do with. */
const ofVolumes = new Map([...weights].map(([feature, weight]): readonly [string, number] =>
  [feature, feature === "run:storage" ? 1 : /^operation:(?!claim|writer)/.test(feature) ? 0.05 : weight]))
const everyNth = 4 // ASSUMED

const various = (operations: ReadonlyArray<Operation>): ReadonlyArray<Operation> =>
  operations.filter(({ type }, i) => operations.slice(0, i).filter((other) => other.type === type).length < alike_max)

export const calm = (input: RunInput): RunInput => {
  const operations = input.operations.slice(0, operations_max)
    .map(({ upon: _, ...operation }, i) => ({ ...operation, at_ms: first_ms + i * gap_ms }) as typeof operation)
  return { ...input, operations, faults: [], choices: [], core_ms: 0, healed_ms: 0,
    safety_ms: first_ms + (operations.length + 1) * gap_ms }
}
export const drawCalm = (seed: number, index: number): RunInput => {
  const drawn = drawRun(seed, index, { weights: index % everyNth === everyNth - 1 ? ofVolumes : weights })
  return calm({ ...drawn, operations: various(drawn.operations) })
}

interface Played {
  readonly ending: Ending
  readonly broken: Broken | undefined
  /** By controller. */
  readonly writes: ReadonlyMap<string, ReadonlyArray<Write>>
}

/** When lines come, named so that a fault can wait for them. */
class Commits {
  readonly names = new Names()
  readonly #counts = new Map<string, number>()
  /** By uid and revision; of a deletion, which is answered without one, by uid alone. */
  readonly #known = new Map<string, Moment>()

  hear(line: Line): void {
    this.names.hear(line)
    const { entity, event } = line
    if (event.type !== "object.created" && event.type !== "object.updated" && event.type !== "object.deleted") return
    const moment = this.momentOf(line)
    this.#known.set(`${entity} ${event.revision}`, moment)
    const isMarked = (event.object as Stored).metadata.deletionTimestamp !== undefined
    if ((isMarked || event.type === "object.deleted") && !this.#known.has(entity)) this.#known.set(entity, moment)
  }

  momentOf(line: Line): Moment {
    const { actor, event: { type } } = line
    const of = this.names.about(line)
    const nth = 1 + (this.#counts.get(`${type} ${of}`) ?? 0)
    this.#counts.set(`${type} ${of}`, nth)
    return { actor, event: type, of, nth, delay_ms: 0 }
  }

  /** Nothing was committed, or more than one thing: then it is the answer. */
  of(line: Line, { revision, uid }: { readonly uid: string; readonly revision?: number }): Moment {
    const told = this.momentOf(line)
    return this.#known.get(revision === undefined ? uid : `${uid} ${revision}`) ?? told
  }
}

export const play = (input: RunInput, options: Options): Played => {
  const endings = new Endings()
  const commits = new Commits()
  const writes = new Map<string, Array<Write>>()
  const record = (line: Line): void => {
    endings.hear(line)
    commits.hear(line)
    const { event } = line
    if (event.type !== "sync.wrote") return
    const [queue = "", of = ""] = split(commits.names.about(line))
    const own = writes.get(queue) ?? []
    writes.set(queue, own)
    const { resource, subresource, verb } = event
    own.push({ what: `${verb} ${resource}${subresource === undefined ? "" : `/${subresource}`}`, of,
      at_ms: line.at_ms, by: line.actor, upon: commits.of(line, event) })
  }
  const { broken } = run(input, { ...options, record })
  return { ending: endings.ending, broken, writes }
}
/** "replica-set:default/web-0" */
const split = (entity: string): ReadonlyArray<string> => {
  const at = entity.indexOf(":")
  return [entity.slice(0, at), entity.slice(at + 1)]
}

const restart_ms = 1_000 // ASSUMED: shorter than a lease.
const crashedAfter = (input: RunInput, { by, upon }: Write): RunInput =>
  ({ ...input, faults: [{ id: 1, at_ms: 0, type: "process.crash", process: by, restart_ms, upon }] })

/** One after the other: a crash for each write of the controller in that run. */
export function* crashEachWrite(
  input: RunInput, controller: string, expected: Played, options: Options
): Generator<Crash, void, void> {
  for (const write of expected.writes.get(controller) ?? []) {
    const { broken, ending } = play(crashedAfter(input, write), options)
    yield { write, parted: broken === undefined ? differences(expected.ending, ending)
      : [`violated ${broken.id}: ${broken.message.split("\n")[0]!}`] }
  }
}
