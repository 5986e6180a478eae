import { expect, it } from "vitest"
import { builtInApiResource } from "#impl/http/api-resources.ts"
import { targetOf } from "#impl/http/paths.ts"
import { requestOf } from "#impl/http/requests.ts"
import { httpRequestOf } from "#harness/external/on-kubernetes/http-request.ts"
import { frameOf, revisionIn, watchEventOf } from "#harness/external/on-kubernetes/http-response.ts"

const resources = ["pods", "nodes", "deployments"].map(builtInApiResource)
const [pods] = resources
const named = { resource: "pods", namespace: "shop", name: "web" }

it.each([
  { verb: "get", resource: "nodes", name: "a", namespace: "" },
  { verb: "list", resource: "pods", labelSelector: "a in (b,c)", resourceVersion: "7", resourceVersionMatch: "Exact" },
  { verb: "watch", resource: "deployments", namespace: "shop", allowWatchBookmarks: true, timeoutSeconds: 9 },
  { verb: "create", resource: "pods", namespace: "shop", dryRun: true, object: { metadata: { name: "web" } } },
  { verb: "create", ...named, subresource: "binding", object: { metadata: {}, target: { name: "a" } } },
  { verb: "patch", ...named, subresource: "status", type: "strategic", patch: { status: { phase: "Failed" } } },
  { verb: "delete", ...named, dryRun: true, gracePeriodSeconds: 0, preconditions: { uid: "1" } },
  { verb: "deletecollection", resource: "pods", namespace: "shop", propagationPolicy: "Orphan" }
])("the HTTP server reads $verb $resource back from its HTTP request", (request) => {
  const { body = "", headers } = httpRequestOf(request, resources)
  const [path, search] = headers[":path"].split("?")
  const received = { method: headers[":method"], mediaType: headers["content-type"], client: "test" }
  const read = requestOf(targetOf(path, resources), {
    ...received,
    query: new URLSearchParams(search),
    body: Buffer.from(body)
  })
  expect(read).toMatchObject(request)
})

it("a resource that the cluster does not serve has no HTTP request", () => {
  expect(httpRequestOf({ verb: "list", resource: "widgets.example.com" }, resources)).toBeUndefined()
})

const json = (status: number, content: object, headers = {}) => ({
  headers: { ":status": status, "content-type": "application/json", ...headers },
  body: JSON.stringify(content)
})

it("the items of a list get their kind", () => {
  const frame = frameOf(1, pods, json(200, { kind: "PodList", metadata: { resourceVersion: "8" }, items: [{}] }))
  expect(frame).toEqual({ type: "list", id: 1, resourceVersion: "8", items: [{ kind: "Pod", apiVersion: "v1" }] })
  expect(revisionIn(frame)).toBe(8)
})

it("a response keeps its warnings, and loses its token", () => {
  const warning = '299 - "unknown field \\"a\\"", 299 - "b, c"'
  expect(frameOf(1, pods, json(201, { kind: "Pod" }, { warning })).warnings).toEqual(['unknown field "a"', "b, c"])
  const token = frameOf(1, pods, json(201, { kind: "TokenRequest", status: { token: "secret" } }))
  expect(JSON.stringify(token)).not.toContain("secret")
})

it("a failure that is no Status becomes one", () => {
  const frame = frameOf(1, pods, { headers: { ":status": 404, "content-type": "text/plain" }, body: "not here\n" })
  expect(frame.status).toMatchObject({ status: "Failure", code: 404, reason: "NotFound", message: "not here" })
})

it("a bookmark says whether it ends the initial events", () => {
  const metadata = { resourceVersion: "5", annotations: { "k8s.io/initial-events-end": "true" } }
  const event = watchEventOf(JSON.stringify({ type: "BOOKMARK", object: { metadata } }))
  expect(event).toEqual({ type: "BOOKMARK", resourceVersion: "5", initialEventsEnd: true })
})
