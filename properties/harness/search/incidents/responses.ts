/**
 * The responses: what people and automation do during an incident. They are the users' actions of recipes/actions.ts,
 * so a row there is a response too. A restart, a second fault and the end of the faults are responses as well.
 */
import type { Disturbance } from "#model/events/assumptions.ts"
import { Random } from "#harness/generate/directed/random.ts"
import type { LastingFault } from "#harness/search/incidents/faults.ts"
import { fewerReplicas, moreReplicas, type Scene } from "#harness/search/incidents/scene.ts"
import { type Actions, actions, faultNames, type Steps } from "#harness/search/recipes/actions.ts"
import { kubelet, manager, scheduler } from "#harness/search/recipes/conditions.ts"
import { type Entry, entry, type Fields, scalable, web } from "#harness/search/recipes/feature.ts"
import type { Interests } from "#harness/search/recipes/interests.ts"

export interface Response {
  /** As reports name it. */
  readonly name: string
  readonly steps: Steps
  readonly does: ReadonlyArray<Disturbance>
  /** From 0 to 1: how much it has in common with what the property reads. */
  readonly interest: number
  /** How much less promising it is than the most usual responses. */
  readonly handicap: number
  /** True if it is a fault that lasts. */
  readonly isLasting?: boolean
  /** True if its steps have the scene's names, and not those of the tables. */
  readonly isOfScene?: boolean
  /** The features that it needs, and that the scene lacks. */
  readonly lacks?: ReadonlyArray<string>
  /** The features with which it does more. */
  readonly goesWith?: ReadonlyArray<string> | undefined
}

const scaleTo = (replicas: string): Entry<Steps> =>
  entry((kind) => [{ scale: { target: `${kind.toLowerCase()}/${web}`, replicas } }], {
    kinds: scalable,
    does: ["scale"],
    goesWith: ["slowStop"]
  })
const restartOf = (process: string): Entry<Steps> =>
  entry([{ inject: { type: "process.crash", process, restart_ms: 1_000 } }], { does: ["crash"] })
const jumpOf = (machine: string, by_ms: number): Entry<Steps> =>
  entry([{ inject: { type: "clock.jump", machine, by_ms } }], { does: ["clock-jump"] })

/** The other faults of the recipes last, and `lastingFaults` has those. */
const momentaryFaults = new Set(["killContainers", "reboot"])
const { scale: _scale, ...ofRecipes } = actions

const table: Actions = {
  ...Object.fromEntries(
    Object.entries(ofRecipes).filter(([name]) => !faultNames.has(name) || momentaryFaults.has(name))
  ),
  scaleUp: scaleTo(moreReplicas),
  scaleDown: scaleTo(fewerReplicas),
  restartControllerManager: restartOf(manager),
  restartScheduler: restartOf(scheduler),
  restartKubelet: restartOf(kubelet),
  restartApiServer: restartOf("api-server/0"),
  advanceClock: jumpOf("cp-0", 600_000),
  advanceNodeClock: jumpOf("node-a1", 600_000),
  heal: entry([{ heal: {} }])
}

/** What operators do first. The others have a handicap. */
const usual = new Set([
  ..."wait deletePod forceDeletePod drain deleteNode outOfService rollOut scaleUp scaleDown delete newPods".split(" "),
  ..."restartControllerManager restartKubelet killContainers heal trigger".split(" ")
])

const isWait = (step: Fields): boolean => "advance" in step

/** A moment follows each response, so the wait at the end of an action is left out. */
export const withoutLastWait = (steps: Steps): Steps => steps.slice(0, steps.findLastIndex((step) => !isWait(step)) + 1)

/** A step without its options of time. */
const gistOf = (step: Fields): string =>
  JSON.stringify(step, (key, value: unknown) => (["timeout", "keepCordoned"].includes(key) ? undefined : value))

/** "forceDeletePod" becomes "force delete pod". */
export const spaced = (name: string): string => name.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)

/** Those that the scene and the property's assumptions allow. Their values depend on the scene alone. */
export const responsesIn = (scene: Scene, interests: Interests): ReadonlyArray<Response> => {
  const { allows, edits = {}, features, key, needed, subject } = scene
  const neededSteps = new Set(needed.flatMap(({ steps }) => steps.map(gistOf)))
  const lackedBy = ({ needs = [] }: Entry<Steps>): ReadonlyArray<string> =>
    needs.filter((one) => !features.includes(one))
  const isPossible = ([name, row]: readonly [string, Entry<Steps>]): boolean =>
    allows?.has(name) !== false &&
    interests.allows(row) &&
    row.kinds?.includes(subject.kind) !== false &&
    (scene.varied !== undefined || lackedBy(row).length === 0)
  const ofTable = Object.entries(table)
    .filter(isPossible)
    .map(([name, row]): Response => {
      const steps = withoutLastWait(new Random(0, `${name} ${key}`).sample(row.values(subject.kind)))
      const does = row.does ?? []
      const interest = name in actions ? interests.ofEntry(row) : interests.ofDoing(does)
      const isRepeated = steps.length > 0 && neededSteps.has(gistOf(steps[0]!))
      const lacks = lackedBy(row)
      const handicap = Number(!usual.has(name)) + 2 * Number(isRepeated) + 0.5 * Number(lacks.length > 0)
      return { name: spaced(name), steps, does, interest, handicap, lacks, goesWith: row.goesWith }
    })
  const ofScene = Object.entries(edits).map(([name, steps]): Response => {
    return { name, steps: withoutLastWait(steps), does: ["edit", "rollout"], interest: 0.3, handicap: 0.5 }
  })
  return [...ofTable, ...ofScene.filter((response) => interests.allows(response))]
}

/** A fault that begins during another. */
export const asResponse = (fault: LastingFault, interest: number): Response => ({
  name: fault.name,
  steps: [fault.step],
  does: [fault.does],
  interest,
  isLasting: true,
  handicap: 0.5 + fault.handicap
})

/** A component keeps its timers in memory, or compares them with its clock. */
export const resetsTimers = ({ does, isLasting }: Response): boolean =>
  isLasting !== true && (does.includes("crash") || does.includes("clock-jump"))
