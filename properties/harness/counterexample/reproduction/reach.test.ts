import { expect, it } from "vitest"
import { reachOf, reachOfPatch } from "#harness/counterexample/reproduction/reach.ts"

const asDefault = { annotations: { "storageclass.kubernetes.io/is-default-class": "true" } }
const object = (kind, metadata = {}, spec = {}) => ({
  apiVersion: "v1",
  kind,
  metadata: { name: "a", ...metadata },
  spec
})

it.each([
  [object("StorageClass"), false],
  [object("StorageClass", asDefault), true],
  [object("ValidatingWebhookConfiguration"), true],
  [object("Pod", { namespace: "shop" }), false],
  [object("Pod", { namespace: "shop" }, { priorityClassName: "system-node-critical" }), true]
])("whether %j reaches other objects: %s", (manifest, reaches) => {
  expect(reachOf(manifest) !== undefined).toBe(reaches)
})

it.each([
  ["StorageClass", { labels: { a: "b" } }, false],
  ["StorageClass", asDefault, true],
  ["Node", { labels: { a: "b" } }, true]
])("whether a patch of a %s with %j reaches other objects: %s", (kind, metadata, reaches) => {
  expect(reachOfPatch({ target: { kind, name: "a" }, patch: { metadata } }) !== undefined).toBe(reaches)
})
