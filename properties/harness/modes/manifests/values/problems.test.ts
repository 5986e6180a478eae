import { expect, it } from "vitest"
import { helmFailureOf } from "#harness/modes/manifests/values/helm-failure.ts"
import { failureProblem, isExpected } from "#harness/modes/manifests/values/problems.ts"

const inner = 'shop/templates/_helpers.tpl:8:5 executing "shop.secret" at <$name>: invalid value; expected string'
const outer = 'shop/templates/secret.yaml:4:3 executing "secret.yaml" at <include "shop.secret" .>'
const failure = helmFailureOf(`Error: ${outer}: error calling include: ${inner}\n`, (text) => text)

it("shows only the innermost place of a template's error", () => expect(failure.message).toBe(inner))

it("blames the values for a failure with half of a secretKeyRef, and the chart for one with all of it", () => {
  const setting = (key) => ({ path: ["apiKey", "secretKeyRef", key], value: "a", trust: "derived" })
  expect(isExpected(failureProblem("shop", failure), [setting("key")])).toBe(true)
  expect(isExpected(failureProblem("shop", failure), [setting("key"), setting("name")])).toBe(false)
})
