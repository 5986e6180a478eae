import { expect, it } from "vitest"
import { endings } from "#model/api-server/life.ts"
import { nothingRemembered, remember } from "#model/api-server/object-laws.ts"

const eventOf = (type, revision, finalizers) => {
  const identity = { name: "one", namespace: "ns", uid: "u", creationTimestamp: "2026-01-01T00:00:00Z" }
  const object = { metadata: { ...identity, resourceVersion: String(revision), finalizers } }
  return { type, revision, resource: "configmaps", key: "/registry/configmaps/ns/one", object, entity: "u" }
}

it.each([
  [[], true],
  [["orphan"], true],
  [["foregroundDeletion"], true],
  [["example.com/keep"], false],
  [["orphan", "example.com/keep"], false]
])("a live object with the finalizers %j may be removed at once: %s", (finalizers, isAllowed) => {
  const context = { ...nothingRemembered, ...remember(eventOf("object.created", 1, finalizers)) }
  const { isRemovedAtOnce } = endings(() => true)
  expect(isRemovedAtOnce({ context, event: eventOf("object.deleted", 2, finalizers) })).toBe(isAllowed)
})
