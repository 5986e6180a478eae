/** plimsoll bugs --properties, and the search under one planted bug. */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { always } from "#properties/framework/property.ts"
import { inProcess, newDirectory, plimsoll } from "#properties/testing/cli.ts"
import { bugNamed } from "#harness/bugs/catalogue.ts"
import { canReach } from "#harness/bugs/reach.ts"
import { withKilledWorker } from "#properties/testing/killed-worker.ts"

const moduleOf = (declaration) => {
  const file = join(newDirectory(), "mine.ts")
  writeFileSync(
    file,
    `import { always } from "plimsoll"\nexport const mine = always({ id: "mine.one", says: "any", ${declaration} })`
  )
  return file
}

const beliefs = moduleOf(`each: "services", check: ({ metadata, spec }, { now }) => {
  const ports = (spec.ports ?? []).flatMap(({ nodePort }) => nodePort ?? [])
  const others = now.services.all().filter((other) => other.metadata.uid !== metadata.uid)
  return others.every((other) => !other.spec.ports?.some(({ nodePort }) => ports.includes(nodePort)))
}`)

it("prints which property finds which bug, with the same result for any number of jobs", async () => {
  const words = ["bugs", "--properties", beliefs, "--only", "API-13,CTL-19", "--runs", "2", "--json"]
  const { status, stdout } = await inProcess(...words, "--jobs", "1")
  const { notFound, properties } = JSON.parse(stdout)
  expect([status, notFound]).toEqual([0, ["CTL-19"]])
  expect(properties).toEqual([{ id: "mine.one", finds: ["API-13"], isExercised: true }])
  expect(plimsoll(...words, "--jobs", "2").stdout).toBe(stdout)
})

it("a property that is violated without a bug finds none", async () => {
  const file = moduleOf('each: "pods.created", check: () => "exists"')
  const { status, stdout } = await inProcess("bugs", "--properties", file, "--runs", "1", "--jobs", "1")
  expect(status).toBe(1)
  expect(stdout).toMatch(/^mine.one is violated without any bug, and does not count: Pod \S+ exists$/m)
  expect(stdout).toContain("The properties find 0 of 0 planted bugs")
})

describe("a measurement that ends early prints what it has", () => {
  const words = ["bugs", "--properties", beliefs, "--only", "API-13", "--runs", "1"]

  it("after the loss of a worker", async () => {
    const { status, stdout } = await withKilledWorker({ signal: "SIGKILL", task: 1 }, ...words)
    const unfinished = { reason: expect.stringContaining("SIGKILL"), bugs: ["API-13"] }
    expect([status, JSON.parse(stdout)]).toMatchObject([5, { notFound: [], notSearched: [], unfinished }])
  })

  it("after Ctrl-C", () => {
    const file = moduleOf('each: "nodes", check: () => (globalThis.isSent ??= process.kill(process.pid, "SIGINT"))')
    const { status, stdout } = plimsoll(...words.with(2, file), "--jobs", "1")
    expect([status, stdout]).toEqual([5, expect.stringContaining("inconclusive: the measurement was stopped")])
  })
})

it("a bug is searched only if it can change what the property reads", () => {
  const reaches = (each, id) => canReach(always({ id: "any", says: "", each, check: () => true }), bugNamed(id))
  expect(["NET-01", "API-11", "CTL-19", "NET-09"].map((id) => reaches("endpointslices", id))).toEqual([
    true,
    true,
    true,
    false
  ])
  expect(["NET-01", "CTL-19", "ETCD-05"].map((id) => reaches("configmaps", id))).toEqual([false, false, true])
  expect(reaches("connection.refused", "NET-09")).toBe(true)
})

it("check --bug searches for the user's properties", async () => {
  const flags = ["--only", "mine.one", "--runs", "5", "--shrink-seconds", "0", "--jobs", "1", "--out", newDirectory()]
  const { status, stdout } = await inProcess("check", "--bug", "API-13", "--properties", beliefs, ...flags)
  expect(status).toBe(1)
  expect(stdout).toMatch(/^Search .*\n +mine.one: violated in run/m)
})

it.each([
  [["--runs", "3"], "--runs needs --properties FILE"],
  [["--properties", beliefs, "--runs", "0"], "must be at least 1"],
  [["--properties", beliefs, "--together"], "--properties has its own search"],
  [["--properties", moduleOf('each: "pods", check: () => { throw new Error("broken") }'), "--jobs", "1"], "broken"]
])("%j is bad input", async (words, message) => {
  expect(await inProcess("bugs", ...words)).toMatchObject({ status: 64, stderr: expect.stringContaining(message) })
})
