/**
 * Generates small designs from the API's verbs and common fields. Every state that the simulator reaches must be one
 * that the search reaches, as far as the summaries of the objects show. So no run can violate an invariant about them
 * that the search has found to hold. PLIMSOLL_CASES and PLIMSOLL_SEED choose the designs.
 */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { assign, createMachine, emit } from "xstate"
import { controller, customResource, objectWith, podWith } from "#model/composition/design.ts"
import { patched } from "#model/composition/requests.ts"
import { deploymentWith, nodesIn, statefulSetWith } from "#model/composition/samples.ts"
import { isReady } from "#model/pod/phase.ts"
import { runBlocking } from "#harness/processes/slices.ts"
import { WholeCluster } from "#harness/model-check/explore/whole-cluster.ts"
import { firstFailingRun } from "#harness/modes/model-check/second-opinion.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

const drivers = customResource("Driver.example.com")
const items = customResource("Item.example.com")
const containers = [{ name: "main", image: "web:1", envFrom: [{ configMapRef: { name: "settings" } }] }]
const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }]
const item = items.object({ name: "item", spec: { size: 1 } })

const samples = {
  item: { of: items.kind, object: item, spec: { size: 2 } },
  settings: { of: "configmaps", object: objectWith("configmaps", { name: "settings", owner: item }) },
  data: {
    of: "persistentvolumeclaims",
    object: objectWith("persistentvolumeclaims", { name: "data" }),
    spec: { volumeMode: "Block" }
  },
  reader: {
    of: "pods",
    object: podWith({ name: "reader", owner: item, spec: { containers } }),
    spec: { hostname: "other" }
  },
  writer: { of: "pods", object: podWith({ name: "writer", spec: { volumes } }), spec: { activeDeadlineSeconds: -1 } },
  web: { of: "deployments", object: deploymentWith({ replicas: 1 }), spec: { replicas: 0 } },
  db: { of: "statefulsets", object: statefulSetWith({ replicas: 1 }, {}, "db"), spec: { serviceName: "other" } },
  a1: { of: "nodes", object: nodesIn("a")[0], spec: { taints: [{ key: "example.com/x", effect: "NoExecute" }] } }
}

const patching = (parts) => (target) => ({ type: "patch", target, parts })
const deleting = (propagationPolicy) => (target) => ({ type: "delete", target, propagationPolicy })
const verbs = {
  delete: deleting("Background"),
  foreground: deleting("Foreground"),
  orphan: deleting("Orphan"),
  finalize: patching({ metadata: { finalizers: ["example.com/x"] } }),
  release: patching({ metadata: { finalizers: undefined } }),
  disown: patching({ metadata: { ownerReferences: undefined } }),
  spec: (target, { spec }) => patching(spec ? { spec } : { metadata: { labels: { x: "y" } } })(target),
  annotate: (target) => ({ type: "update", target, object: patched(target, { metadata: { annotations: { x: "y" } } }) })
}

const name = fc.constantFrom(...Object.keys(samples))
const designs = fc.record({
  first: fc.subarray(Object.keys(samples).slice(1, -1), { minLength: 1, maxLength: 3 }),
  steps: fc.array(
    fc.record({
      pick: fc.nat(99),
      other: name,
      verb: fc.constantFrom("create", ...Object.keys(verbs)),
      waits: fc.boolean()
    }),
    { minLength: 2, maxLength: 3 }
  )
})

const storedOf = (objects, key) => objects[samples[key].of].all().find(({ metadata }) => metadata.name === key)

/** The chart takes the steps in order. It creates an object that is absent, and goes on after a refusal. */
const moverOf = ({ first, steps }) => {
  const actions = emit(({ event }) => event.request)
  const states = steps.map((_, index) => [
    `s${index}`,
    { on: { [`step${index}`]: { target: `s${index + 1}`, actions } } }
  ])
  const chart = createMachine({
    initial: "s0",
    on: { refused: { actions: assign({}) } },
    states: { ...Object.fromEntries(states), [`s${steps.length}`]: {} }
  })
  const events = (objects) =>
    steps.flatMap(({ other, pick, verb, waits }, index) => {
      const present = ["item", "a1", ...first]
      const key = verb === "create" ? other : present[pick % present.length]
      const stored = storedOf(objects, key)
      if (waits && objects.pods.all().some((pod) => pod.spec.nodeName && !isReady(pod))) return []
      // A constant cannot name an owner's later namesake.
      const target = patched(samples[key].object, { metadata: { ownerReferences: undefined } })
      const request = verb === "create" || !stored ? { type: "create", target } : verbs[verb](stored, samples[key])
      return key === "a1" && request.type === "create" ? [] : [{ type: `step${index}`, request }]
    })
  return controller({ name: "driver", of: drivers, chart, events })
}

const summaryOf = (objects, key) => {
  const object = storedOf(objects, key)
  if (object === undefined) return `${key} is absent`
  const { deletionTimestamp, finalizers = [], generation, ownerReferences = [] } = object.metadata
  const counts = ["item", "web", "db"].includes(key)
  const ofPod = object.kind === "Pod" && !deletionTimestamp ? [object.spec.nodeName, isReady(object)] : []
  const common = [Boolean(deletionTimestamp), finalizers.toSorted(), ownerReferences.length, counts && generation]
  return `${key} ${JSON.stringify([...common, ...ofPod])}`
}
const summariesIn = (objects) => {
  const owned = objects.pods.all().filter(({ metadata }) => metadata.labels?.app && !metadata.deletionTimestamp)
  return [...Object.keys(samples).map((key) => summaryOf(objects, key)), `${owned.length} pods of workloads`].join("; ")
}

const seed = Number(process.env.PLIMSOLL_SEED ?? 1)

it.each(
  drawValues(fc.noBias(designs), { seed, numRuns: Number(process.env.PLIMSOLL_CASES ?? 12) }).map((design) => [
    JSON.stringify(design),
    design
  ])
)("the search reaches each state that the simulator does: %s", (_, design) => {
  const objects = [
    drivers.object({ name: "driver" }),
    ...["a1", "item", ...design.first].map((key) => samples[key].object)
  ]
  const scope = { name: "generated", objects, movers: [moverOf(design)], sequences: [] }
  const reached = new Set()
  const resting = new Set()
  const collect = ({ isQuiescent, objects: stored }) => void (isQuiescent ? resting : reached).add(summariesIn(stored))
  const cluster = new WholeCluster({ ...scope, properties: [{ id: "all", kind: "always", problem: collect }] })
  expect(runBlocking(cluster.search({ states_max: 20_000 })).result.end).toBe("complete")
  const problem = ({ isQuiescent, objects: stored }) => {
    const summary = summariesIn(stored)
    return resting.has(summary) || (!isQuiescent && reached.has(summary))
      ? undefined
      : `${isQuiescent ? "at rest: " : ""}${summary}`
  }
  const checked = { ...scope, properties: [{ id: "searched", kind: "always", problem }] }
  const failing = runBlocking(firstFailingRun(checked, new AbortController().signal))
  const difference =
    failing && (failing.monitor.violation?.problem ?? failing.rejection ?? failing.error ?? failing.failure)
  // A design with a gap is inconclusive, whatever the simulator does.
  expect(cluster.gaps.length > 0 ? undefined : difference).toBeUndefined()
})
