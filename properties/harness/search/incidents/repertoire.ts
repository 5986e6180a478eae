/**
 * The faults and responses that one scene and one property allow, each with a score. The higher the score, the sooner
 * an incident with it is played. All scores are ASSUMED. A difference of 1 is that between a usual and a rare step.
 */
import type { Disturbance } from "#model/events/assumptions.ts"
import { after, faultsOn, type LastingFault, lastingFaults } from "#harness/search/incidents/faults.ts"
import type { Incident, Move } from "#harness/search/incidents/incident.ts"
import { asResponse, type Response, responsesIn } from "#harness/search/incidents/responses.ts"
import { namesNode, namesPods, type Scene } from "#harness/search/incidents/scene.ts"
import type { Interests } from "#harness/search/recipes/interests.ts"
import type { Request } from "#harness/search/recipes/conditions.ts"

export interface ScoredMove extends Move {
  readonly score: number
}

type Position = "last" | "first" | "earlier"

const interestWeight = 1
/** For a user's step that acts on the victim. */
const aimedBonus = 0.7
const idleHandicap = 0.7
const elsewhereHandicap = 0.8

export const scoreOf = ({ handicap, interest }: Pick<Response, "handicap" | "interest">): number =>
  interestWeight * interest - handicap

export class Repertoire {
  readonly responses: ReadonlyArray<Response>
  readonly #scene: Scene
  readonly #interests: Interests
  readonly #faults: ReadonlyArray<LastingFault>
  /** The property requires this kind of lasting fault, so no other begins an incident. */
  readonly #requiredFault: Disturbance | undefined
  /** What each incident has beside its own responses: the required steps, and those that the premise needs. */
  readonly #always: ReadonlyArray<Response>

  constructor(scene: Scene, interests: Interests) {
    const hasZones = new Set(scene.nodes.map(({ zone }) => zone)).size > 1
    this.#scene = scene
    this.#interests = interests
    this.responses = responsesIn(scene, interests)
    this.#faults = this.#allowed(lastingFaults).filter(({ does }) => hasZones || does !== "lose-zone")
    this.#requiredFault = interests.required.find(
      (name) => name === "failed-request" || this.#faults.some(({ does }) => does === name)
    )
    const required = interests.required.filter((name) => name !== this.#requiredFault)
    const needed = scene.needed.map((one) => ({ ...one, isOfScene: true, does: [], interest: 0, handicap: 0 }))
    this.#always = [...required.flatMap((name) => this.#doerOf(name) ?? []), ...needed]
  }

  #allowed(faults: ReadonlyArray<LastingFault>): ReadonlyArray<LastingFault> {
    return faults.filter(({ does }) => this.#interests.allows({ does: [does] }))
  }

  /** The most usual response or fault that does this, and little else. */
  #doerOf(name: Disturbance): Response | undefined {
    return [...this.responses, ...this.#faults.map((fault) => asResponse(fault, 0))]
      .filter(({ does }) => does.includes(name))
      .toSorted((a, b) => a.handicap - b.handicap || a.does.length - b.does.length)[0]
  }

  interestIn({ does, resource }: LastingFault): number {
    return resource === undefined
      ? 0.5 * this.#interests.ofDoing([does])
      : 0.5 * Number(this.#interests.resources.has(resource))
  }

  /** The faults that may begin an incident. With `requests`, they are the faults that act on those writes. */
  firstFaults(requests?: ReadonlyArray<Request>): ReadonlyArray<LastingFault> {
    const faults = requests === undefined ? this.#faults : this.#allowed(faultsOn(requests))
    return faults.filter(({ does }) => (this.#requiredFault ?? does) === does)
  }

  /** The lasting faults as responses, where a fault may begin during another. */
  secondFaults(requests: ReadonlyArray<Request> = []): ReadonlyArray<Response> {
    const faults = this.#scene.allowsOverlap === false ? [] : [...this.#faults, ...this.#allowed(faultsOn(requests))]
    return faults.map((fault) => asResponse(fault, this.interestIn(fault)))
  }

  /** The steps that may be added to an incident in which the components made these writes. */
  furtherMoves(first: LastingFault, requests: ReadonlyArray<Request>): ReadonlyArray<ScoredMove> {
    return [...this.responses, ...this.secondFaults(requests)].flatMap((response) => this.movesOf(response, first))
  }

  /** During a fault of a node, a response acts on that node or on another. */
  movesOf(response: Response, fault: LastingFault): ReadonlyArray<ScoredMove> {
    const score = scoreOf(response)
    const isAimed = namesNode(response.steps) || namesPods(response.steps)
    const isByUser = response.steps.every((step) => !("inject" in step || "heal" in step))
    // A component's fault does little unless that component has work to do.
    if (!fault.isOfNode) return [{ response, score: isByUser ? score : score - idleHandicap }]
    if (!isAimed) return [{ response, score }]
    const onVictim = { response, score: score + (isByUser && response.isLasting !== true ? aimedBonus : 0) }
    if (this.#scene.nodes.length === 1) return [onVictim]
    // A second fault changes most where the pods would otherwise go.
    const elsewhere = response.isLasting === true ? aimedBonus : -elsewhereHandicap
    return [onVictim, { response, isElsewhere: true, score: score + elsewhere }]
  }

  /** Where the steps that each incident has may stand, each with a handicap. */
  get places(): ReadonlyArray<readonly [Position, number]> {
    if (this.#always.length === 0) return [["last", 0]]
    // A required step comes while the fault lasts.
    const earlier = this.#interests.required.length === 0 ? [["earlier", 0.7] as const] : []
    return [["last", 0], ["first", 0.7], ...earlier]
  }

  /** Adds the steps that each incident has: after its responses, before them, or before its fault. */
  completed(incident: Incident, place: Position): Incident {
    const { earlier, fault, responses } = incident
    const lacksFault = fault === undefined && this.#requiredFault !== undefined
    const ofFault = lacksFault ? this.firstFaults().slice(0, 1) : []
    const always = [...ofFault.map((one) => asResponse(one, 0)), ...this.#always]
    const moves = always.map((response) => ({ response, moment: after(10) }))
    if (place === "earlier") return { ...incident, earlier: [...earlier, ...moves] }
    if (place === "last" || moves.length === 0) return { ...incident, responses: [...responses, ...moves] }
    const [first, ...others] = responses
    const leading = moves.with(0, { ...moves[0]!, moment: first!.moment })
    return { ...incident, responses: [...leading, { ...first!, moment: after(10) }, ...others] }
  }
}
