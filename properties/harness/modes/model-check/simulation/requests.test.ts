/**
 * Sends the same generated requests to the search's store and to the simulated API server, and compares the responses
 * and the objects. PLIMSOLL_CASES and PLIMSOLL_SEED choose the requests.
 */
import { Effect } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { assign, createMachine, emit } from "xstate"
import { controller, customResource, objectWith, podWith } from "#model/composition/design.ts"
import { patched } from "#model/composition/requests.ts"
import { budgetWith } from "#model/composition/samples.ts"
import { runBlocking } from "#harness/processes/slices.ts"
import { modelOf } from "#harness/model-check/explore/composition.ts"
import { Needs } from "#harness/modes/model-check/simulation/needs.ts"
import { simulate } from "#harness/modes/model-check/simulation/simulation.ts"
import { request } from "#harness/modes/model-check/simulation/user.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

const items = customResource("Item.example.com")
const drivers = customResource("Driver.example.com")
const labels = { app: "web" }
const budget = budgetWith({ minAvailable: 1 })

/** The pod's node does not exist, so that no kubelet writes it. */
const samples = [
  { of: items.kind, object: items.object({ name: "a", labels, spec: { value: 0 } }) },
  { of: items.kind, object: items.object({ name: "b", labels, finalizers: ["example.com/x"], spec: { value: 0 } }) },
  { of: "configmaps", object: objectWith("configmaps", { name: "a", labels }) },
  { of: "persistentvolumeclaims", object: objectWith("persistentvolumeclaims", { name: "a", labels }) },
  { of: "pods", object: podWith({ name: "a", labels }) }
]
const hasSpec = ({ kind }) => kind === items.kind
const preconditionsOf = ({ metadata: { resourceVersion, uid } }, value) => [{}, { uid }, { resourceVersion }][value]
const labelled = (value) => ({ metadata: { labels: { ...labels, value: `${value}` } } })
const finalizers = [undefined, ["example.com/x"], ["example.com/y"]]

/** `target` is the version that was read last, which may be old or of a namesake. */
const requests = {
  get: (target) => ({ type: "get", target }),
  create: (_, __, target) => ({ type: "create", target }),
  update: (target, value) => ({ type: "update", target, object: patched(target, labelled(value)) }),
  keep: (target) => ({ type: "update", target, object: target }),
  label: (target, value) => ({ type: "patch", target, parts: labelled(value) }),
  lockedLabel: (target, value) => {
    const metadata = { ...labelled(value).metadata, resourceVersion: target.metadata.resourceVersion }
    return { type: "patch", target, parts: { metadata } }
  },
  ownLabel: (target, value) => ({
    type: "patch",
    target,
    parts: { metadata: { ...labelled(value).metadata, uid: target.metadata.uid } }
  }),
  undelete: (target) => ({ type: "patch", target, parts: { metadata: { deletionTimestamp: undefined } } }),
  write: (target, value) => {
    const fields = { value: value || undefined }
    return { type: "patch", target, parts: hasSpec(target) ? { spec: fields, status: fields } : labelled(value) }
  },
  finalize: (target, value) => ({ type: "patch", target, parts: { metadata: { finalizers: finalizers[value] } } }),
  delete: (target, value) => ({ type: "delete", target, preconditions: preconditionsOf(target, value) }),
  evict: (target, value) => {
    const type = target.kind === "Pod" ? "evict" : "delete"
    return { type, target, preconditions: preconditionsOf(target, value) }
  },
  // The message makes it a write in both stores, although only the API server adds PodScheduled to the conditions.
  run: (target, value, _, index) => {
    const conditions = [{ type: "Ready", status: value > 0 ? "True" : "False" }]
    const status = { phase: "Running", conditions, message: `${index}` }
    return { type: "patch", target, parts: target.kind === "Pod" ? { status } : labelled(value) }
  },
  allow: (_, value) => {
    const status = { observedGeneration: 1, desiredHealthy: 1, currentHealthy: value, disruptionsAllowed: value >> 1 }
    return { type: "patch", target: budget, parts: { status } }
  },
  bind: (target) => (target.kind === "Pod" ? { type: "bind", target, node: "absent" } : { type: "get", target })
}

const operation = fc.record({
  verb: fc.constantFrom("get", "create", "create", "run", "evict", ...Object.keys(requests)),
  value: fc.nat(2)
})
const inputs = fc.record({
  sample: fc.constantFrom(0, 1, 2, 3, 4, 4, 4),
  operations: fc.array(operation, { minLength: 25, maxLength: 25 })
})

const summaryOf = (object) => {
  if (object === undefined) return "absent"
  const { deletionTimestamp, finalizers = [], labels: own } = object.metadata
  const contents = hasSpec(object) ? [object.spec.value, object.status.value] : object.spec?.nodeName
  return JSON.stringify([deletionTimestamp !== undefined, finalizers, own.value, contents])
}

const scopeOf = (sample, movers) => ({
  name: "requests",
  objects: [budget, drivers.object({ name: "driver" }), sample.object],
  movers,
  leavesOut: [
    "scheduler",
    "disruption",
    "pod-garbage-collector",
    "persistentvolumeclaim-protection",
    "StorageObjectInUseProtection"
  ],
  sequences: [],
  properties: []
})

/** The chart keeps the last object that it has read in its context. */
const searchAnswers = ({ object, of }, operations) => {
  const chart = createMachine({
    context: { next: 0, response: "", read: object },
    on: {
      send: {
        actions: [
          emit(({ context: { next, read } }) =>
            requests[operations[next].verb](read, operations[next].value, object, next)
          ),
          assign({ next: ({ context }) => context.next + 1, response: "accepted" })
        ]
      },
      refused: { actions: assign({ response: "refused" }) },
      got: { actions: assign({ response: "got", read: ({ context, event }) => event.object ?? context.read }) }
    }
  })
  const mover = controller({ name: "driver", of: drivers, chart, events: () => [{ type: "send" }] })
  const model = modelOf(scopeOf({ object }, [mover]))
  let state = model.initial
  return operations.map(({ verb }) => {
    state = model.stepsFrom(state)[0].to
    const [stored] = model.tables.read(state.store, of).listing.objects
    return `${verb}: ${Object.values(state.memories)[0].value.context.response}; ${summaryOf(stored)}`
  })
}

const simulatedAnswers = ({ object }, operations) => {
  const answers = []
  const play = (simulation) =>
    Effect.gen(function* () {
      // The run starts again if the CRD has to change.
      answers.length = 0
      let read = object
      for (const [index, { value, verb }] of operations.entries()) {
        const response = yield* request(simulation, requests[verb](read, value, object, index))
        if (response.type === "got") read = response.object ?? read
        const stored = simulation.committed.named(object.kind, `default/${object.metadata.name}`)
        // The client repeats an eviction that is refused with Retry-After, until it times out.
        const isRepeated = verb === "evict" && response.message === "unreachable"
        const answer = isRepeated || response.type === "refused" ? "refused" : (response.message ?? response.type)
        answers.push(`${verb}: ${answer}; ${summaryOf(stored)}`)
      }
    })
  const scope = scopeOf({ object }, [])
  const options = { scriptOf: () => ({ play }), seed: 1, signal: new AbortController().signal }
  const { simulation } = runBlocking(simulate(scope, new Needs(scope), options))
  expect(simulation.error ?? simulation.rejection ?? simulation.failure).toBeUndefined()
  return answers
}

it("the search's store answers as the simulated API server does", () => {
  const seed = Number(process.env.PLIMSOLL_SEED ?? 1)
  const seen = new Set()
  for (const input of drawValues(fc.noBias(inputs), { seed, numRuns: Number(process.env.PLIMSOLL_CASES ?? 60) })) {
    // Until the PDB has a status, each eviction would take the client's whole timeout.
    const operations = [{ verb: "get" }, { verb: "allow", value: 0 }, ...input.operations]
    const answers = searchAnswers(samples[input.sample], operations)
    expect(answers, JSON.stringify(input)).toEqual(simulatedAnswers(samples[input.sample], operations))
    for (const answer of answers) seen.add(answer.split(";")[0])
  }
  const writes = Object.keys(requests).filter((verb) => verb !== "get" && verb !== "allow")
  expect([...seen]).toEqual(expect.arrayContaining(writes.flatMap((verb) => [`${verb}: accepted`, `${verb}: refused`])))
})
