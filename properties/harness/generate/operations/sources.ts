/** Users create, replace and delete the ConfigMaps, Secrets and PriorityClasses that pods refer to. */
import { Effect } from "effect"
import * as fc from "fast-check"
import type { OperationOf } from "#model/events/operations.ts"
import { about } from "#harness/generate/focus-areas.ts"
import { namespace, sendRequest } from "#harness/generate/operations/objects.ts"
import { type Act, fields, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"
import { sourceKeys, sourceName } from "#harness/generate/unknown-images.ts"

const needs = about("programs")
const target = {
  resource: fc.constantFrom("configmaps", "configmaps", "secrets", "secrets", "priorityclasses"), name: sourceName
}

/** A PriorityClass has no keys, so their number selects its value. */
const write = ({ keys, name, resource }: OperationOf<"source.create">): Act => sendRequest((client) => {
  if (resource === "priorityclasses") return client.create(resource, { metadata: { name }, value: 100 * keys.length })
  const object = { metadata: { name, namespace },
    data: Object.fromEntries(keys.map((key) => [key, resource === "secrets" ? btoa(key) : key])) }
  const data = { ...Object.fromEntries(sourceKeys.map((key) => [key, null])), ...object.data }
  return Effect.catchTag(client.create(resource, object), "AlreadyExists",
    () => client.patch(resource, namespace, name, { data }))
})

export const sourceOperation: OperationKinds<"source.create" | "source.delete"> = {
  "source.create": {
    weight: 6, needs, act: write,
    generate: () => fields("source.create", { ...target, keys: fc.subarray([...sourceKeys], { minLength: 1 }) })
  },
  "source.delete": {
    weight: 2, needs, generate: () => fields("source.delete", target),
    act: ({ name, resource }) =>
      sendRequest((client) => client.delete(resource, resource === "priorityclasses" ? "" : namespace, name))
  }
}
