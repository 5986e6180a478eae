import { expect, it } from "vitest"
import { sizeWarnings } from "#harness/run/script/apply.ts"

it.each([
  ["a", 250_000, 0],
  ["a", 300_000, 1],
  ["<", 50_000, 1]
])("%s times %d gives %d warnings", (character, count, warnings) => {
  const object = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "a" },
    data: { text: character.repeat(count) }
  }
  expect(sizeWarnings(object)).toHaveLength(warnings)
})
