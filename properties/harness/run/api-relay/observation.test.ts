/** The properties of the API server judge a real one by its responses alone. */
import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/api-server.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { observationOf } from "#harness/run/api-relay/observation.ts"

const version = (name: string, revision: number) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { namespace: "shop", name, uid: name, resourceVersion: String(revision) }
})
const [a, b] = [version("a", 2), version("b", 3)]
const ids = /^api-server\.(consistent-list-fresh|list-is-snapshot|watch-complete-and-ordered)$/

/** Commits `a` and `b`, and then lets the server answer the request with these frames. */
const violatedBy = (request: object, ...frames: Array<object>) => {
  const lines = []
  const add = (actor: string, entity: string, event: object) =>
    void lines.push({ seq: lines.length, at_ms: 0, clock_ms: 0, actor, chart: "run.apiServer", entity, event })
  for (const object of [a, b]) {
    const { name, resourceVersion } = object.metadata
    const key = `/registry/configmaps/shop/${name}`
    add("etcd", name, {
      type: "object.created",
      resource: "configmaps",
      key,
      revision: Number(resourceVersion),
      object
    })
  }
  const observation = observationOf({ resource: "configmaps", ...request }, "test", (event) =>
    add("api-server/0", "1/1", event)
  )
  for (const frame of frames) observation.onFrame(frame)
  observation.onEnd?.()
  return new Monitors(properties.filter(({ id }) => ids.test(id))).onEvent(lines).map(({ id }) => id)
}

const added = (object: object) => ({ type: "event", event: { type: "ADDED", object } })
const bookmark = (resourceVersion: string, initialEventsEnd = false) => ({
  type: "event",
  event: { type: "BOOKMARK", resourceVersion, initialEventsEnd }
})

it("a stale or incomplete list is a violation", () => {
  const list = (resourceVersion: string, ...items: Array<object>) => ({ type: "list", resourceVersion, items })
  expect(violatedBy({ verb: "list" }, list("3", a, b))).toEqual([])
  expect(violatedBy({ verb: "list" }, list("2", a))).toEqual(["api-server.consistent-list-fresh"])
  expect(violatedBy({ verb: "list" }, list("3", b))).toEqual(["api-server.list-is-snapshot"])
})

it("so is an incomplete streaming list", () => {
  const request = { verb: "watch", sendInitialEvents: true }
  expect(violatedBy(request, { type: "watching" }, added(a), added(b), bookmark("3", true))).toEqual([])
  expect(violatedBy(request, { type: "watching" }, added(a), bookmark("3", true))).toEqual([
    "api-server.list-is-snapshot"
  ])
})

it("a watch that skips a change is a violation", () => {
  const request = { verb: "watch", resourceVersion: "1" }
  expect(violatedBy(request, { type: "watching" }, added(a), added(b), bookmark("3"))).toEqual([])
  expect(violatedBy(request, { type: "watching" }, added(b))).toEqual(["api-server.watch-complete-and-ordered"])
})
