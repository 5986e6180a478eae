/**
 * Compares the search of the rules with the simulator in both directions, on generated small workloads.
 * PLIMSOLL_CASES and PLIMSOLL_SEED choose them.
 *
 * With fresh views, the comparison leaves out the counts in a ReplicaSet's status.
 */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isOver, isReady } from "#model/pod/phase.ts"
import { isChange } from "#properties/framework/history.ts"
import { pathThrough } from "#harness/model-check/explore/composition/path.ts"
import { modelOf } from "#harness/model-check/explore/composition.ts"
import { pathStepText } from "#harness/model-check/explore/composition/turns.ts"
import { prepare } from "#harness/manifests/application/prepare.ts"
import { runInputFor, withSimpleControlPlane } from "#harness/manifests/application/run-input.ts"
import { runTrial } from "#harness/manifests/application/trial.ts"
import { budgetsOf, groupOf } from "#harness/model-check/workloads/groups.ts"
import { workloadsIn } from "#harness/model-check/workloads/searched-objects.ts"
import { stepsOfPath } from "#harness/model-check/workloads/replay.ts"
import { drainOf, nodeLossOf, rolloutOf, scalingOf } from "#harness/model-check/workloads/scopes.ts"
import { object, workload } from "#properties/testing/applications.ts"
import { controllers, placements } from "#properties/testing/searched-workloads.ts"
import { withSymmetry } from "#model/composition/scope.ts"

const parameters = {
  seed: Number(process.env["PLIMSOLL_SEED"] ?? 1),
  numRuns: Number(process.env["PLIMSOLL_CASES"] ?? 6),
  endOnFailure: true
}

const inputs = fc
  .record({
    controller: fc.constantFrom(...Object.values(controllers)),
    placement: fc.constantFrom("anywhere", "apart", "spread"),
    replicas: fc.constantFrom(3, 2, 1),
    zones: fc.constantFrom(2, 1),
    change: fc.constantFrom("rollout", "rollout", "more", "fewer", "loss"),
    seed: fc.nat(1_000_000)
  })
  .filter(({ change, controller }) => controller.kind !== "DaemonSet" || ["rollout", "loss"].includes(change))

const budget = object("policy/v1", "PodDisruptionBudget", "web", { maxUnavailable: 2, selector: {} })

const applicationOf = ({ change, controller: { kind, spec }, placement, replicas, zones }) => {
  const sized = kind === "DaemonSet" ? spec : { ...spec, replicas }
  const web = workload("web", { kind, spec: sized, pod: placements[placement] })
  const objects = change === "drain" ? [web, budget] : [web]
  const manifests = objects.map((one) => ({ object: one, file: "web.yaml", lineOf: () => 1 }))
  return prepare(manifests, { cluster: { nodes: 3, zones } }).application
}

const sizeOf = ({ change, replicas }) => replicas + (change === "more" ? 1 : -1)

const scopeOf = (input, application, objects) => {
  const installation = { application, objects }
  const group = groupOf(installation, workloadsIn(installation)[0], { areLinked: () => false })
  const demands = { requirements: [], expected: [], kinds: [], objects: [] }
  if (input.change === "drain") return drainOf(group, { ...demands, objects: budgetsOf(installation, group) }).scope
  if (input.change === "rollout") return rolloutOf(group, demands).scope
  return (input.change === "loss" ? nodeLossOf(group, demands) : scalingOf(group, demands, [sizeOf(input)])).scope
}

/** `onObjects` receives the stored objects after each commit. Returns them as they were when the first step began. */
const play = (application, steps, seed, onObjects = () => {}) => {
  const stored = new Map()
  let installed
  const record = ({ entity, event }) => {
    if (event.type === "step.began" && entity === "1") installed = [...stored.values()]
    if (!isChange(event)) return
    if (event.type === "object.deleted") stored.delete(entity)
    else stored.set(entity, event.object)
    if (event.resource === "pods" || event.resource === "replicasets") onObjects([...stored.values()])
  }
  const outcome = runTrial(withSimpleControlPlane(runInputFor(application, steps, seed), {}), { record })
  return { installed, outcome }
}

const isRestarted = ({ annotations = {} }) => "kubectl.kubernetes.io/restartedAt" in annotations

const podText = (pod) => {
  const name = pod.metadata.labels["statefulset.kubernetes.io/pod-name"] ?? "pod"
  const readiness = isReady(pod) ? "ready" : "not ready"
  const state = hasDeletionTimestamp(pod) ? "terminating" : readiness
  return `${isRestarted(pod.metadata) ? "new" : "old"} ${name} on ${pod.spec.nodeName || "no node"} is ${state}`
}

const setText = ({ spec, status }) =>
  `${isRestarted(spec.template.metadata) ? "new" : "old"} set has ${status.availableReplicas ?? 0} of ${spec.replicas}`

/** What both sides must agree on. The search removes a pod as soon as it has stopped. */
const summaryOf = (objects) => {
  const own = objects.filter(({ metadata }) => metadata.labels?.app === "web")
  const pods = own.filter((object) => object.kind === "Pod" && !isOver(object))
  return [...pods.map(podText), ...own.filter(({ kind }) => kind === "ReplicaSet").map(setText)].toSorted().join("; ")
}

/** The first of the summaries that no path of the search reaches through the earlier ones. */
const firstUnmatched = (scope, all, reduced = (summary) => summary) => {
  const summaries = all.map(reduced).filter((summary, index, others) => summary !== others[index - 1])
  const model = modelOf(scope, ["symmetry"])
  const keyOf = (state) => model.fingerprint(state)
  const summaryIn = model.ofState(({ objects }) => summaryOf([...objects.pods.all(), ...objects.replicasets.all()]))
  let states = new Map([[keyOf(model.initial), model.initial]])
  for (const [index, wanted] of summaries.slice(1).entries()) {
    const next = new Map()
    // A step that leaves the summary as it is adds its target to the states of this round.
    for (const state of states.values()) {
      for (const { to } of model.stepsFrom(state)) {
        const summary = reduced(summaryIn(to))
        if (summary === summaries[index]) states.set(keyOf(to), to)
        else if (summary === wanted) next.set(keyOf(to), to)
      }
    }
    if (next.size === 0) return { from: summaries.slice(0, index + 1).slice(-4), to: wanted }
    states = next
  }
  return undefined
}

const simulated = (input) => {
  const application = applicationOf(input)
  const { kind } = input.controller
  const target = { resource: `${kind.toLowerCase()}s`, kind, namespace: "default", name: "web" }
  const steps = {
    rollout: [{ type: "restart", target }],
    loss: [
      { type: "loseNode", node: application.topology.workers[0].name },
      { type: "advance", by_ms: 420_000 }
    ]
  }[input.change] ?? [{ type: "scale", target, replicas: sizeOf(input) }]
  const summaries = [""]
  const { installed } = play(application, steps, input.seed, (objects) => {
    const summary = summaryOf(objects)
    if (summary !== summaries.at(-1)) summaries.push(summary)
  })
  return { summaries, scope: scopeOf(input, application, installed) }
}

/** The simulator's caches lag by milliseconds, in which a burst of writes may be committed. */
const lag = { "controller-manager": 6, scheduler: 6 }

/** With fresh views, the search writes a stale count of the simulator earlier, when it was still true. */
const withoutCounts = (summary) => summary.replaceAll(/has \d+ of/g, "has the size")

it("every simulated run is a path of the search, with lag and at the default bounds", async () => {
  const isPath = (input) => {
    const { scope, summaries } = simulated(input)
    expect(summaries.length).toBeGreaterThan(4)
    expect(firstUnmatched({ ...scope, lag }, summaries)).toBeUndefined()
    expect(firstUnmatched(scope, summaries, withoutCounts)).toBeUndefined()
  }
  await fc.assert(fc.property(inputs, isPath), parameters)
})

it("a run is no path of a search in which the scheduler lacks a candidate", () => {
  const input = { controller: controllers.surging, placement: "apart", replicas: 2, zones: 1, change: "more", seed: 1 }
  const { scope, summaries } = simulated(input)
  const firstOnly = (mover) => ({ ...mover, syncs: (...view) => [...mover.syncs(...view)].slice(0, 1) })
  const movers = scope.movers.map((mover) => (mover.process === "scheduler" ? firstOnly(mover) : mover))
  expect(firstUnmatched({ ...scope, lag, movers }, summaries)?.to).toMatch(/pod on node-/)
  expect(firstUnmatched({ ...scope, movers }, summaries, withoutCounts)?.to).toMatch(/pod on node-/)
})

/** The path that these choices among the steps give. It ends when nothing moves, or when they are used up. */
const walk = (scope, choices) => {
  const model = modelOf(withSymmetry(scope))
  const states = [model.initial]
  for (const choice of choices) {
    const next = model.stepsFrom(states.at(-1))
    if (next.length === 0) break
    states.push(next[choice % next.length].to)
  }
  return pathThrough(model, states)
}

it("the simulator can be steered along a path of the search", async () => {
  const choices = fc.noBias(fc.array(fc.nat(1_000), { minLength: 60, maxLength: 60 }))
  const replays = (input, choices) => {
    const application = applicationOf(input)
    const { installed } = play(application, [{ type: "advance", by_ms: 1 }], input.seed)
    const scope = scopeOf(input, application, installed)
    const path = walk(scope, choices)
    const steps = stepsOfPath(workloadsIn({ objects: installed }), path)
    const { outcome } = play(application, steps, input.seed)
    expect(outcome.missedTurn, path.map(pathStepText).join("\n")).toBeUndefined()
    expect(outcome.began_ms).toHaveLength(steps.length + 1)
  }
  await fc.assert(fc.property(inputs, choices, replays), parameters)
})

it("the evictions of a drain wait for their turns", () => {
  const input = { controller: controllers.surging, placement: "anywhere", replicas: 6, zones: 1, change: "drain" }
  const application = applicationOf(input)
  const { installed } = play(application, [{ type: "advance", by_ms: 1 }], 1)
  // The first choice is always a controller's, so each replacement is ready before the next eviction.
  const path = walk(scopeOf(input, application, installed), Array(200).fill(0))
  const steps = stepsOfPath(workloadsIn({ objects: installed }), path)
  expect(steps.at(-1).turns.filter((turn) => turn.do === "evict")).toHaveLength(2)
  const terminating = new Set()
  const { outcome } = play(application, steps, 1, (objects) =>
    terminating.add(objects.filter(hasDeletionTimestamp).length)
  )
  expect([outcome.missedTurn, Math.max(...terminating)]).toEqual([undefined, 1])
})

it("a turn from a stale cache needs `lacks`, and the first turn that is not taken is named", () => {
  const application = applicationOf({ controller: controllers.surging, placement: "anywhere", replicas: 2, zones: 1 })
  const targets = [{ resource: "deployments", kind: "Deployment", namespace: "default", name: "web" }]
  const [first, second] = application.topology.workers.map(({ name }) => name)
  const missedWith = (last) => {
    const turns = [
      { do: "create", object: "web#1", replicas: 2 },
      { do: "crash", object: "scheduler" },
      { do: "create", object: "web#1#1" },
      { do: "create", object: "web#1#2" },
      { do: "bind", object: "web#1#2", node: first },
      { do: "bind", object: "web#1#1", node: second },
      { do: "ready", object: "web#1#1" },
      { do: "ready", object: "web#1#2" },
      { do: "report", object: "web#1", status: { availableReplicas: 1 }, ...last }
    ]
    return play(application, [{ type: "steer", targets, turns }], 1).outcome.missedTurn
  }
  expect(missedWith({ lacks: { pods: 8 } })).toBeUndefined()
  expect(missedWith({})).toMatch(/turn 9, in which web#1 reports availableReplicas 1; instead, .* availableReplicas 2/)
})
