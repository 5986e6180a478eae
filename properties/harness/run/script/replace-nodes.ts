/** The upgrade of a cluster's nodes, pool by pool, as their platform performs it. */
import { Effect } from "effect"
import { Client } from "#impl/client.ts"
import { machineOfNode } from "#model/events/snapshot.ts"
import type { StepOf } from "#model/events/steps.ts"
import { keyOf } from "#model/kinds.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import type { Node } from "#model/objects/node.ts"
import { notReadyKey, zoneLabel } from "#model/objects/taints.ts"
import { platformOf, poolOf, renewalOf, unknownPlatform } from "#properties/application/forecast/platforms.ts"
import { drained, ignoringAbsence } from "#harness/run/script/forced-drain.ts"
import { avoid, cordon, rebooted } from "#harness/run/script/maintenance.ts"
import { untilQuiet } from "#harness/run/script/quiet.ts"
import { type Action, type Ending, type Stage, until } from "#harness/run/script/stage.ts"

type Upgrade = StepOf<"replaceNodes">
type Reboot = (node: string) => void

/** ASSUMED: the time that the pods of DaemonSets get on a new node, before the next drain begins. */
const daemons_ms = 15_000
const atOnce = { concurrency: "unbounded" } as const

/** Nothing is known of a node that a snapshot lacks. */
export const isUpgradable = ({ status }: Node): boolean => status.allocatable !== undefined

const isUsable = (node: Node | undefined): boolean =>
  node !== undefined && hasCondition(node.status, "Ready") && !node.spec.taints?.some(({ key }) => key === notReadyKey)

/** Returns the names of the new nodes. */
const addSuccessors = (nodes: ReadonlyArray<Node>, stage: Stage): Action<ReadonlyArray<string>> =>
  Effect.gen(function* () {
    const { addSuccessor, script, state, world } = stage
    if (nodes.length === 0) return []
    const names = nodes.map((old) => {
      let name = `${old.metadata.name}-new`
      while (world.machines.has(name)) name += "-new"
      // A machine starts in a task of the simulator, not in the middle of the player's process.
      world.at(world.now_ms, () => addSuccessor(old, name))
      return name
    })
    yield* until(() => names.every((name) => isUsable(state.get("nodes", "", name))), script.deadline_ms)
    yield* Effect.sleep(daemons_ms)
    return names
  })

const removeNode = (name: string, { world }: Stage): Action =>
  Effect.flatMap(Client, (client) => {
    world.at(world.now_ms, () => world.machines.get(machineOfNode(name))?.hardware.vanish())
    return ignoringAbsence(client.delete("nodes", "", name))
  })

/** Deviates: A reimaged node keeps its images and its Node object, and a node that was down stays down. */
const upgradeInPlace = (node: Node, step: Upgrade, stage: Stage, reboot: Reboot): Action =>
  Effect.gen(function* () {
    const { name } = node.metadata
    if (!hasCondition(node.status, "Ready")) return
    reboot(name)
    yield* rebooted(name, stage)
    // A platform uncordons each node that it has upgraded. Without one, a node that was cordoned before stays so.
    const staysCordoned = node.spec.unschedulable === true && platformOf(node, step.platform) === unknownPlatform
    if (!staysCordoned) yield* cordon(name, false)
    yield* Effect.sleep(daemons_ms)
  })

const firstOfEachZone = (nodes: ReadonlyArray<Node>): ReadonlyArray<Node> =>
  [...Map.groupBy(nodes, ({ metadata }) => metadata.labels?.[zoneLabel] ?? "").values()].map(([first]) => first!)

/** Returns how the step ends, if a drain is blocked and the step may not force it. */
const upgradePool = (
  nodes: ReadonlyArray<Node>,
  step: Upgrade,
  stage: Stage,
  reboot: Reboot
): Action<Ending | undefined> =>
  Effect.gen(function* () {
    const { parallel, surge } = step
    const platform = platformOf(nodes[0], step.platform)
    const isReplaced = renewalOf(nodes[0], step) === "replace"
    const waiting = new Set(isReplaced ? nodes : [])
    const replace = (old: ReadonlyArray<Node>): Action<unknown> =>
      addSuccessors(
        old.filter((node) => waiting.delete(node)),
        stage
      )

    const spread = [...new Set([...firstOfEachZone(nodes), ...nodes])]
    // Where the old nodes return, the surge nodes are only a buffer, and are removed in the end.
    const buffers = isReplaced ? [] : yield* addSuccessors(spread.slice(0, surge), stage)
    if (surge > 0 && platform.surgesEachZone) yield* replace([...nodes.slice(0, surge), ...firstOfEachZone(nodes)])
    for (const name of nodes.map(keyOf)) {
      if (platform.first === "cordon" && surge > 0) yield* cordon(name, true)
      if (platform.first === "taint") yield* avoid(name)
    }
    for (let first = 0; first < nodes.length; first += parallel) {
      const batch = nodes.slice(first, first + parallel)
      yield* replace(nodes.slice(0, first + surge))
      const endings = yield* Effect.forEach(batch, (node) => drained(keyOf(node), step, stage), atOnce)
      const ending = endings.find((blocked) => blocked !== undefined)
      if (ending !== undefined) return ending
      const renew = (node: Node): Action =>
        isReplaced ? removeNode(keyOf(node), stage) : upgradeInPlace(node, step, stage, reboot)
      yield* Effect.forEach(batch, renew, atOnce)
      for (const node of batch) stage.wrote({ type: "step.progressed", node: keyOf(node), stage: "replaced" })
    }
    yield* replace(nodes)
    for (const buffer of buffers) {
      const ending = yield* drained(buffer, step, stage)
      if (ending !== undefined) return ending
      yield* removeNode(buffer, stage)
    }
    return undefined
  })

export const replaceNodes = (step: Upgrade, stage: Stage, reboot: Reboot): Action<Ending | undefined> =>
  Effect.gen(function* () {
    const nodes = step.nodes.flatMap((name) => stage.state.get("nodes", "", name) ?? []).filter(isUpgradable)
    for (const pool of Map.groupBy(nodes, (node) => poolOf(node, step.platform)).values()) {
      const ending = yield* upgradePool(pool, step, stage, reboot)
      if (ending !== undefined) return ending
    }
    yield* untilQuiet(stage)
    return undefined
  })
