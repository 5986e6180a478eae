/** The logs of pods, through the HTTP server. */
import { text } from "node:stream/consumers"
import { afterAll, beforeAll, expect, it } from "vitest"
import { served } from "#properties/testing/served.ts"

const pods = "/api/v1/namespaces/default/pods"
const started = "plimsoll: started as a simulated program; the image nginx does not run\n"
const listening = "plimsoll: listening on port 80, all others\n"
const container = { name: "c", image: "nginx", ports: [{ containerPort: 80 }] }
let session
const create = async (name, spec = {}, annotations = {}) => expect((await session.send("POST", pods, {
  headers: { "content-type": "application/json" },
  body: { apiVersion: "v1", kind: "Pod", metadata: { name, annotations }, spec: { containers: [container], ...spec } }
})).code).toBe(201)
const log = (target) => session.send("GET", `${pods}/${target.replace(/\?|$/, "/log?")}`)

beforeAll(async () => {
  session = await served()
  await create("web")
  await create("followed")
  await create("crashing", {}, { "plimsoll/exit-code": "3" })
  await create("two", { initContainers: [{ name: "i", image: "nginx" }],
    containers: [container, { name: "d", image: "missing/a" }] })
  await create("blocked", { volumes: [{ name: "v", secret: { secretName: "absent" } }],
    containers: [{ ...container, volumeMounts: [{ name: "v", mountPath: "/v" }] }] })
  await create("unbound", { nodeSelector: { no: "node" } })
  await session.cluster.advance(60_000)
})
afterAll(async () => {
  await session.finish()
  session.remove()
})

it.each([
  ["web", started + listening],
  ["web?container=c&follow=false&sinceSeconds=600", started + listening],
  ["web?sinceSeconds=1", ""],
  ["web?sinceTime=2000-01-01T00:00:00%2B01:00", started + listening],
  ["web?sinceTime=2999-01-01T00:00:00Z", ""],
  ["web?tailLines=1", listening],
  ["web?tailLines=0", ""],
  ["web?limitBytes=12&follow=true", "plimsoll: st"],
  ["web?timestamps=true&tailLines=1", expect.stringMatching(/^[\d-]{10}T[\d:]{8}\.\d{9}Z plimsoll: listening/)],
  ["crashing?previous=true&follow=true", `${started}plimsoll: exited with code 3 (Error)\n`],
  ["two?container=i", `${started}plimsoll: exited with code 0 (Completed)\n`],
  ["unbound", ""]
])("returns the log of %s", async (target, body) => {
  expect(await log(target)).toMatchObject({ code: 200, body })
})

it.each([
  ["absent", 404, 'pods "absent" not found'],
  ["web?container=x", 400, "container x is not valid for pod web"],
  ["two", 400, "a container name must be specified for pod two, choose one of: [i c d]"],
  ["two?container=d", 400, /^container "d" in pod "two" is waiting to start: (image can't be|trying and failing)/],
  ["blocked", 400, 'container "c" in pod "blocked" is waiting to start: ContainerCreating'],
  ["web?previous=true", 400, 'previous terminated container "c" in pod "web" not found'],
  ["web?tailLines=many", 400, "tailLines: expected an integer"],
  ["web?sinceTime=yesterday", 400, "sinceTime: expected a time"],
  ["web?sinceTime=2000-13-41T00:00:00Z", 400, "sinceTime: expected a time"],
  ["web?limitBytes=0", 422, 'PodLogOptions "web" is invalid: limitBytes: Invalid value: 0: must be greater than 0'],
  ["web?sinceSeconds=1&sinceTime=2000-01-01T00:00:00Z", 422, "at most one of `sinceTime` or `sinceSeconds`"]
])("rejects %s", async (target, code, message) => {
  const response = await log(target)
  expect(response.code).toBe(code)
  expect(response.body.message).toMatch(message)
})

it("follows a run until it exits", async () => {
  await create("job", { restartPolicy: "Never" }, { "plimsoll/run-time": "1m" })
  await session.cluster.advance(20_000)
  const response = await session.open("GET", `${pods}/job/log?follow=true&tailLines=1`)
  await session.cluster.advance(60_000)
  expect(await text(response)).toBe(`${listening}plimsoll: exited with code 0 (Completed)\n`)
})

it("stops following when the pod is gone", async () => {
  const response = await session.open("GET", `${pods}/followed/log?follow=true`)
  await session.send("DELETE", `${pods}/followed?gracePeriodSeconds=0`)
  expect(await text(response)).toBe(started + listening)
})
