/**
 * Enumerates the incidents of one scene for one property.
 *
 * The scene is first played alone, which shows where its pods are. Each pair of a fault and a response follows, and a
 * second fault is a response too. Each user's response is also played alone, which shows the writes that it causes, and
 * so gives the faults of those writes. The pairs that have shown the property most are extended by one step, and their
 * extensions once more. The most promising incident always goes first.
 */
import { hash } from "node:crypto"
import { sumOf } from "#harness/counts.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import type { Shard } from "#harness/options/shard.ts"
import type { Aim, Candidate } from "#harness/search/guided/aim.ts"
import { Experience, takeBest } from "#harness/search/incidents/experience.ts"
import { extensionsOf, jitter, type Option } from "#harness/search/incidents/extensions.ts"
import { after, type LastingFault } from "#harness/search/incidents/faults.ts"
import { type Incident, type Places, stepsOf } from "#harness/search/incidents/incident.ts"
import type { Pair } from "#harness/search/incidents/pair-coverage.ts"
import { Repertoire, scoreOf } from "#harness/search/incidents/repertoire.ts"
import { resetsTimers, type Response } from "#harness/search/incidents/responses.ts"
import { aimedAt, type Scene } from "#harness/search/incidents/scene.ts"
import type { Finished } from "#harness/search/trial.ts"

/** An incident that may be played. */
interface Planned extends Option {
  /** The pair that it is, or that it extends. */
  readonly pair?: Pair | undefined
  /** The number of steps by which it extends that pair. */
  readonly depth: number
  /** For the run of a response alone. */
  readonly single?: Response
}

/** An incident that was played, and that can be extended. */
interface Parent {
  readonly planned: Planned
  readonly rank: number
  /** They are listed only when they are needed. */
  readonly listOptions: () => ReadonlyArray<Option>
  options?: Array<Option>
  played: number
}

/** All of these are ASSUMED. They are in the unit of repertoire.ts. */
const weights = { single: -0.2, effect: 0.9, premise: 1, nearness: 4, newCase: 0.7, depth: 0.7, sibling: 0.05 }
/** The first pairs are played before any is extended. */
const pairsFirst = 24
const extensionShare = 0.4
const featureShare = 0.25
const depth_max = 2
/** Before and after the control plane notices a silent node. */
const laterMoments = [after(10), after(70)]

/** The names under which the experience with an incident is kept. */
const namesOf = ({ added, pair }: Planned): ReadonlyArray<string> => {
  if (pair === undefined) return []
  const whole = `${pair.fault} ${pair.response}`
  return added === undefined ? [pair.fault, pair.response, whole] : [whole, `then ${added}`]
}

export class Enumeration {
  readonly scene: Scene
  /** The runs that it has asked for. */
  runs = 0
  hasMetPremise = false
  /** If this scene meets the premise only after a response, then this is the scene in which each incident has that. */
  successor: Scene | undefined
  readonly #aim: Aim
  readonly #shard: Shard
  readonly #repertoire: Repertoire
  readonly #experience = new Experience()
  readonly #queue: Array<Planned> = [{ incident: { earlier: [], fault: undefined, responses: [] }, score: 0, depth: 0 }]
  readonly #parents: Array<Parent> = []
  /** The cases and values that the runs in this scene have shown. */
  readonly #seen = new Set<string>()
  /** Those that the scene alone shows. */
  #usual = new Set<string>()
  /** The responses that change what the property reads even without a fault. */
  readonly #effective = new Set<string | undefined>()
  /** By the name of a fault: the users' responses that have met the premise again during it. */
  readonly #exercising = new Map<string, Set<Response>>()
  /** How often the scene alone meets the premise. */
  #usualPremises = 0
  #places: Places | undefined

  constructor(scene: Scene, aim: Aim, shard: Shard) {
    this.scene = scene
    this.#aim = aim
    this.#shard = shard
    this.#repertoire = new Repertoire(scene, aim.interests)
  }

  get hasUntriedPairs(): boolean {
    return this.#queue.length > 0
  }

  /** Undefined if nothing can be played before further results have come. */
  next(random: Random): Candidate | undefined {
    for (;;) {
      const isDue = this.#queue.length === 0 || (this.runs > pairsFirst && random.chance(extensionShare))
      const isExtension = isDue && this.#parents.length > 0
      const planned = isExtension ? this.#nextExtension(random) : takeBest(this.#queue, (one) => this.#scoreOf(one))
      if (planned === undefined && !isExtension) return undefined
      const candidate = planned && this.#candidateOf(planned, random)
      if (candidate !== undefined) return candidate
    }
  }

  /** The best of the responses alone, and of the pairs that the search has not had in any scene. */
  nextUnplanned(random: Random): Candidate | undefined {
    const isUnplanned = ({ pair }: Planned): boolean => pair === undefined || !this.#aim.pairs.isPlanned(pair)
    while (this.#queue.some(isUnplanned)) {
      const planned = takeBest(this.#queue, (one) => (isUnplanned(one) ? this.#scoreOf(one) : -Infinity))
      const candidate = this.#candidateOf(planned!, random)
      if (candidate !== undefined) return candidate
    }
    return undefined
  }

  #scoreOf(planned: Planned): number {
    const effect = this.#effective.has(planned.pair?.response) ? weights.effect : 0
    return planned.score + effect - sumOf(namesOf(planned), (name) => this.#experience.handicapOf(name))
  }

  #nextExtension(random: Random): Planned | undefined {
    const handicapOf = (name: string): number => this.#experience.handicapOf(name)
    const parent = takeBest(
      this.#parents,
      ({ planned: { pair }, played, rank }) =>
        rank - weights.sibling * played - handicapOf(`${pair!.fault} ${pair!.response}`)
    )!
    const { depth, incident, pair } = parent.planned
    parent.played++
    const hasFeature = this.scene.varied !== undefined && random.chance(featureShare)
    parent.options ??= [...parent.listOptions()]
    const option = hasFeature
      ? { incident, score: 0, added: "other features", hasFeature }
      : takeBest(parent.options, ({ added, score }) => score - handicapOf(`then ${added}`))
    if (parent.options.length > 0) this.#parents.push(parent)
    return option && { ...option, pair, depth: depth + 1 }
  }

  /**
   * Two faults alone may give a property no new case, as when it is about the binding of a pod. So a response follows
   * them that has met the premise during one of them. A deadline needs no such response, and could be ended by it.
   */
  #exercised({ depth, incident }: Planned, random: Random): Incident {
    const second = incident.responses.find(({ response }) => response.isLasting)?.response
    if (depth > 0 || second === undefined || this.#aim.interests.deadline !== undefined) return incident
    const [ofFirst = new Set<Response>(), ofSecond = new Set<Response>()] = [incident.fault!, second].map(({ name }) =>
      this.#exercising.get(name)
    )
    const responses = [ofFirst.intersection(ofSecond), ofFirst.union(ofSecond)].find(({ size }) => size > 0)
    if (responses === undefined) return incident
    const move = { response: random.pick([...responses]), moment: random.pick(laterMoments) }
    return { ...incident, responses: [...incident.responses, move] }
  }

  #candidateOf(planned: Planned, random: Random): Candidate | undefined {
    const { scene } = this
    const incident = planned.pair
      ? this.#exercised(planned, random)
      : this.#repertoire.completed(planned.incident, "last")
    const [first, second = first] = scene.nodes
    const steps = stepsOf(incident, scene, this.#places ?? { victim: first!, other: second! }, this.#aim.interests)
    const responses = [...incident.earlier, ...incident.responses].map(({ response }) => response)
    const needs = responses.flatMap(({ lacks = [] }) => lacks)
    const helpful = planned.hasFeature ? responses.flatMap(({ goesWith = [] }) => goesWith) : undefined
    const isPlain = needs.length === 0 && helpful === undefined
    const candidate = isPlain ? scene.candidateOf(steps) : scene.varied!(steps, { needs, helpful }, random)
    const onResult = (finished: Finished | undefined): boolean => {
      if (finished === undefined && planned.pair !== undefined) this.#aim.pairs.remove(planned.pair)
      return finished !== undefined && this.#learn(planned, finished, random)
    }
    if (candidate === undefined) return void onResult(undefined)
    if (planned.pair !== undefined) this.#aim.pairs.plan(planned.pair)
    this.#experience.addPlan(namesOf(planned))
    this.runs++
    return { ...candidate, describedFrom: scene.firstStep, owner: { aim: this.#aim, onResult } }
  }

  /** Returns true for an incident that has shown something that no earlier run in this scene has. */
  #learn(planned: Planned, finished: Finished, random: Random): boolean {
    const { id } = this.#aim.property
    const { nearness = 0, premises = 0 } = finished.cases[id] ?? {}
    const { cases = [], nearestMiss, values = [] } = finished.reads?.[id] ?? {}
    const shown = new Set([...cases, ...values])
    const news = shown.difference(this.#seen)
    const meetsPremise = premises > 0
    // Without needed steps, the scene alone meets the premise before any incident begins.
    const exercises = premises > (this.scene.needed.length === 0 ? this.#usualPremises : 0)
    const isUnusual = premises > this.#usualPremises || !shown.isSubsetOf(this.#usual)
    for (const read of news) this.#seen.add(read)
    if (meetsPremise && planned.single !== undefined && this.#usualPremises === 0) this.#succeedWith(planned.single)
    this.hasMetPremise ||= meetsPremise

    if (this.#places === undefined) {
      this.#usual = shown
      this.#usualPremises = premises
      this.#begin(finished, random)
    }
    if (planned.single !== undefined) {
      if (isUnusual) this.#effective.add(planned.single.name)
      this.#addPairs(this.#repertoire.firstFaults(finished.requests ?? []), planned.single, random)
    }
    if (planned.pair === undefined) return false

    const response = planned.incident.responses.find((move) => move.response.name === planned.pair!.response)?.response
    if (exercises && planned.depth === 0 && response !== undefined && response.isLasting !== true)
      this.#exercising.getOrInsert(planned.pair.fault, new Set()).add(response)
    this.#aim.pairs.addRun(planned.pair, meetsPremise, nearestMiss?.reads ?? 0)
    this.#experience.addResult(namesOf(planned), exercises, news.size > 0)
    if (planned.depth < depth_max && planned.hasFeature !== true && (meetsPremise || isUnusual)) {
      const rank =
        weights.premise * (Number(meetsPremise) + Number(exercises)) +
        weights.nearness * nearness +
        weights.newCase * Math.min(2, Math.log2(1 + news.size)) -
        weights.depth * planned.depth
      const listOptions = (): ReadonlyArray<Option> => this.#optionsAfter(planned, finished, nearness, random)
      this.#parents.push({ planned, rank, listOptions, played: 0 })
    }
    return news.size > 0
  }

  /** The scene alone has shown where its pods are. */
  #begin({ placement = [] }: Finished, random: Random): void {
    const { nodes, subject } = this.scene
    const isOwn = (pod: string): boolean => pod.includes(`${subject.namespace ?? ""}/${subject.name}`)
    const podsOn = (node: string): number => placement.filter((pod) => pod.node === node && isOwn(pod.key)).length
    const [victim, ...others] = nodes
      .map((node) => ({ ...node, pods: podsOn(node.name) }))
      .toSorted((a, b) => b.pods - a.pods)
    this.#places = { victim: victim!, other: others[0] ?? victim! }
    for (const response of this.#repertoire.responses) {
      const incident = { earlier: [], fault: undefined, responses: [{ response, moment: after(2) }] }
      const score = weights.single + scoreOf(response) + jitter(random)
      this.#queue.push({ incident, score, depth: 0, single: response })
      this.#addPairs(this.#repertoire.firstFaults(), response, random)
    }
    for (const second of this.#repertoire.secondFaults()) {
      // The same fault can hit a second node.
      const others = this.#repertoire.firstFaults().filter(({ isOfNode, name }) => isOfNode || name !== second.name)
      this.#addPairs(others, second, random)
    }
  }

  #succeedWith({ lacks = [], name, steps }: Response): void {
    const { key, needed, subject } = this.scene
    if (needed.length + lacks.length > 0) return
    this.successor ??= {
      ...this.scene,
      key: `${key} ${name}`,
      needed: [{ name, steps: aimedAt(steps, subject, this.#places!.victim, false) }]
    }
  }

  #isOfShard(pair: Pair): boolean {
    const { count, index } = this.#shard
    return count === 1 || hash("sha1", JSON.stringify(pair), "buffer").readUInt32BE() % count === index - 1
  }

  #addPairs(faults: ReadonlyArray<LastingFault>, response: Response, random: Random): void {
    const repertoire = this.#repertoire
    for (const fault of faults) {
      const pair = { fault: fault.name, response: response.name }
      const moves = repertoire
        .movesOf(response, fault)
        .filter(({ isElsewhere }) => response.name !== fault.name || isElsewhere === true)
      if (moves.length === 0 || !this.#isOfShard(pair)) continue
      this.#aim.pairs.add(pair)
      const ofFault = scoreOf({ ...fault, interest: repertoire.interestIn(fault) })
      for (const { score, ...move } of moves) {
        for (const moment of [...fault.moments, ...(resetsTimers(response) ? (fault.timedMoments ?? []) : [])]) {
          for (const [place, handicap] of repertoire.places) {
            const incident = repertoire.completed({ earlier: [], fault, responses: [{ ...move, moment }] }, place)
            const total = ofFault + score - moment.handicap - handicap + jitter(random)
            this.#queue.push({ incident, pair, depth: 0, score: total })
          }
        }
      }
    }
  }

  #optionsAfter(
    { incident }: Planned,
    { requests = [] }: Finished,
    nearness: number,
    random: Random
  ): ReadonlyArray<Option> {
    const longestWait_s = Math.round(nearness * (this.#aim.interests.deadline?.length_s ?? 0))
    return extensionsOf(incident, this.#repertoire.furtherMoves(incident.fault!, requests), longestWait_s, random)
  }
}
