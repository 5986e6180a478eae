/** A write that changes nothing, or that no work asks for, is judged from the outside too. */
import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { make as makeClient } from "#impl/client.ts"
import { Process } from "#impl/ports.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { run } from "#harness/run.ts"
import { smallRun } from "#properties/testing/small-run.ts"

const small = smallRun([])
const service = { type: "service.create", id: 2, at_ms: 6_000, name: "web", set: "web-0", kind: "ClusterIP" }
const input = {
  ...small,
  topology: { ...small.topology, store: "abstract" },
  operations: [...small.operations, service],
  safety_ms: 70_000,
  healed_ms: 0
}

/** The controller manager also makes this write, every two seconds from the time at which the cluster is at rest. */
const writing = (times, write) => ({
  program: (name, program) => {
    if (name !== "controller-manager/0") return program
    const writes = Effect.gen(function* () {
      const host = yield* Process
      const client = yield* Effect.provideService(makeClient("kube-controller-manager"), Process, {
        ...host,
        incarnation: 0
      })
      yield* Effect.sleep(30_000)
      for (let count = 0; count < times; count++) {
        yield* write(client, count)
        yield* Effect.sleep(2_000)
      }
    })
    return Effect.andThen(Effect.forkChild(Effect.orDie(writes)), program)
  }
})

const violation = (prefix, parts, hides) =>
  run(input, { properties: properties.filter(({ id }) => id.startsWith(prefix)), parts, hides }).broken

describe("an update that changes only an annotation", () => {
  const annotate = Effect.fnUntraced(function* (client, count) {
    const { items } = yield* client.list("endpointslices", { labelSelector: "kubernetes.io/service-name=web" })
    const [slice] = items
    const metadata = { ...slice.metadata, annotations: { count: String(count) } }
    yield* client.update("endpointslices", { ...slice, metadata })
  })
  const withoutPods = (times) => {
    const checked = properties.filter(({ id }) => id.startsWith("endpoint-slice."))
    const options = { properties: checked, parts: writing(times, annotate), hides: "controller-manager" }
    return run({ ...input, operations: [service] }, options).broken
  }

  it("is allowed a few times for a placeholder", () => {
    expect(withoutPods(10)).toBeUndefined()
  })

  it("is a violation if it goes on", () => {
    expect(withoutPods(11)).toMatchObject({ kind: "safety", message: expect.stringContaining("some work asks for it") })
  })
})

describe.each([undefined, "controller-manager"])("a status that is written unchanged (hidden: %s)", (hides) => {
  const id = "cluster.no-redundant-writes"
  const rewrite = (client) =>
    Effect.flatMap(client.get("replicasets", "default", "web-0"), (set) => client.updateStatus("replicasets", set))

  it("is allowed a few times", () => {
    expect(violation(id, writing(10, rewrite), hides)).toBeUndefined()
  })

  it("may follow each refused request", () => {
    const retry = (client) => Effect.andThen(Effect.ignore(client.delete("pods", "default", "none")), rewrite(client))
    expect(violation(id, writing(15, retry), hides)).toBeUndefined()
  })

  it("is a violation if it goes on", () => {
    expect(violation(id, writing(11, rewrite), hides)?.message).toContain("11 times without changing it")
  })
})
