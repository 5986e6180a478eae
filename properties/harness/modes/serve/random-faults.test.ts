import { expect, it, onTestFinished } from "vitest"
import { parseServedFaults } from "#harness/modes/serve/fault-flags.ts"
import { RandomFaults } from "#harness/modes/serve/random-faults.ts"
import { served } from "#properties/testing/served.ts"

const possible = { hasCommand: false, hasNodes: true }
const target = { resource: "configmaps", namespace: "default" }
const started = async (text) => {
  const session = await served()
  const ended = new AbortController()
  onTestFinished(() => {
    ended.abort()
    session.remove()
  })
  const { backend, counts } = new RandomFaults({ ...parseServedFaults(`${text},rate=1`, possible),
    cluster: session.cluster, seed: 1, say: () => {}, signal: ended.signal })
  const create = async (name, agent = "manager") => {
    const result = await backend.send(agent, { verb: "create", ...target, object: { metadata: { name } } }).result
    return result.code ?? result.status?.code
  }
  const has = (name) => session.cluster.committed("configmaps").has(`default/${name}`)
  return { ...session, backend, counts, create, has }
}

it.each([["refuse", [429, 500], false], ["lose-answer", [504], true]])("%s", async (type, codes, isCommitted) => {
  const { counts, create, finish, has } = await started(type)
  expect(codes).toContain(await create("a"))
  expect([has("a"), await create("b", "kubectl"), counts]).toEqual([isCommitted, 201, { [type]: 1 }])
  expect((await finish()).trace).toContain('"type":"operator.faulted"')
})

it.each([["stale-write", ["ADDED"]], ["expire-watch", ["ERROR", "closed"]]])("%s", async (type, expected) => {
  const { backend, create, finish } = await started(type)
  const mails = []
  await backend.send("manager", { verb: "watch", ...target }, (mail) => mails.push(mail.type ?? mail)).result
  expect([await create("a"), mails]).toEqual([201, []])
  await expect.poll(() => mails, { timeout: 20_000 }).toEqual(expected)
  await finish()
})

it.each(["restart-api-server", "lose-node"])("%s is an input, and the cluster's properties hold", async (type) => {
  const { create, finish } = await started(type)
  await create("a")
  const { result, trace } = await finish()
  expect([result.all, trace.includes('"type":"fault.injected"')]).toEqual([[], true])
})

it("leaves alone the writes that a filter does not select", async () => {
  const { counts, create, finish } = await started("refuse,resource=secrets")
  expect([await create("a"), counts]).toEqual([201, {}])
  await finish()
})

it.each([["crash", "needs a process"], ["rate=2", "at most 1"], ["typo", "expected all"]])("refuses %s", (text, why) =>
  {
  expect(() => parseServedFaults(text, possible)).toThrow(why)
})
