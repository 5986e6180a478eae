/** Plans one run for each pair of a fault and a response on a workload. */
import { hash } from "node:crypto"
import { type Planned, readerOf } from "#harness/dev/stored-runs/play.ts"
import type { Workload } from "#harness/dev/stored-runs/workloads.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import { after, type LastingFault } from "#harness/search/incidents/faults.ts"
import { type Incident, stepsOf, type TimedMove } from "#harness/search/incidents/incident.ts"
import { incidentName, sceneOf } from "#harness/search/incidents/plain-scenes.ts"
import { Repertoire } from "#harness/search/incidents/repertoire.ts"
import { resetsTimers, type Response, spaced } from "#harness/search/incidents/responses.ts"
import { actions, type Steps } from "#harness/search/recipes/actions.ts"
import { writesOf } from "#harness/search/recipes/conditions.ts"
import { appliesTo, type RecipeGenerator } from "#harness/search/recipes/generator.ts"
import { Interests } from "#harness/search/recipes/interests.ts"
import { resourcesIn } from "#harness/search/recipes/recipe.ts"

/** The workloads of one kind divide the pairs into slices. They play `share` of those that a Deployment can have. */
interface Part {
  readonly slice: number
  readonly slices: number
  readonly share: number
}

/** All of these are ASSUMED. */
const thirdStepShare = 0.25
const briefShare = 0.65
/** The removal of each of a workload's many features is a response. */
const editShare = 0.3

const notOfDeployment = new Set(
  Object.keys(actions)
    .filter((name) => !appliesTo(actions[name]!, "Deployment"))
    .map(spaced)
)

/** A fault of a component mostly shows its effect before the timers of the controllers fire. */
const briefly = (steps: Steps): Steps => [...steps.slice(0, -3), { advance: "70s" }, { heal: {} }, { advance: "20s" }]

const moveOf = (
  response: Response,
  fault: LastingFault,
  repertoire: Repertoire,
  random: Random
): TimedMove | undefined => {
  const moves = repertoire.movesOf(response, fault).filter((move) => response.name !== fault.name || move.isElsewhere)
  const moments = [...fault.moments, ...(resetsTimers(response) ? (fault.timedMoments ?? []) : [])]
  const move = moves.length === 0 ? undefined : random.weighted(moves, ({ score }) => Math.exp(score))
  return move && { ...move, moment: random.weighted(moments, ({ handicap }) => Math.exp(-handicap)) }
}

export function* incidentsOf(
  { placement, recipe }: Workload,
  { share, slice, slices }: Part,
  generator: RecipeGenerator,
  random: Random
): Generator<Planned> {
  const interests = new Interests(readerOf([]))
  const candidateOf = (): never => {
    throw new Error("the plan needs no candidates")
  }
  const scene = sceneOf(recipe, { seed: recipe.seed, generator, numbers: [], candidateOf }, random)
  const repertoire = new Repertoire(scene, interests)
  const [victim, other] = scene.nodes
    .map((node) => ({ ...node, pods: placement.filter((name) => name === node.name).length }))
    .toSorted((a, b) => b.pods - a.pods)
  const onWrites = repertoire.firstFaults(resourcesIn(recipe).flatMap(writesOf))
  const usual = repertoire.responses.filter(({ handicap }) => handicap === 0)

  const isDue = (fault: string, response: string): boolean =>
    hash("sha1", `${fault} ${response}`, "buffer").readUInt32BE() % slices === slice &&
    (notOfDeployment.has(response) || random.chance(share * (response.startsWith("edit ") ? editShare : 1)))

  for (const [name, faults] of Map.groupBy([...repertoire.firstFaults(), ...onWrites], (fault) => fault.name)) {
    for (const response of [...repertoire.responses, ...repertoire.secondFaults()]) {
      const fault = random.pick(faults)
      const move = isDue(name, response.name) ? moveOf(response, fault, repertoire, random) : undefined
      if (move === undefined) continue
      const third = { response: random.pick(usual), moment: after(random.pick([10, 70, 200])) }
      const incident: Incident = {
        earlier: [],
        fault,
        responses: random.chance(thirdStepShare) ? [move, third] : [move]
      }
      const whole = stepsOf(incident, scene, { victim: victim!, other: other! }, interests)
      const steps = !fault.isOfNode && random.chance(briefShare) ? briefly(whole) : whole
      yield {
        recipe: {
          ...generator.withFeatures(recipe, response.lacks ?? [], random),
          happenings: [{ type: "action", name: incidentName, steps }]
        },
        pair: { fault: name, response: response.name },
        covers: [`${name} + ${response.name}`]
      }
    }
  }
}
