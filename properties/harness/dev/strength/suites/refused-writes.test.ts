import { Effect } from "effect"
import { expect, it } from "vitest"
import { Client } from "#impl/client.ts"
import { SharedParts } from "#impl/controller/shared-parts.ts"
import { play } from "#harness/dev/strength/suites/play.ts"
import { casesIn } from "#properties/cases/suites.ts"
import { serviceAccountSuite } from "#properties/cases/components/service-account.ts"

const withoutNames = (client) => ({
  ...client,
  create: (resource, object) => client.create(resource, { ...object, metadata: { ...object.metadata, name: "" } })
})
const runOf = (name, run) =>
  name === serviceAccountSuite.component ? Effect.updateService(run, Client, withoutNames) : run
const parts = { program: (_, program) => Effect.provideService(program, SharedParts, { runOf }) }

it("a controller that keeps retrying an invalid write fails its case", () => {
  const cases = casesIn(serviceAccountSuite).slice(0, 1)
  expect(play(serviceAccountSuite, cases, { seed: 1 }).violated).toBeUndefined()
  expect(play(serviceAccountSuite, cases, { seed: 1, parts }).violated).toMatch(/^service-account\./)
})
