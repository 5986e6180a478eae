import { expect, it } from "vitest"
import { judging } from "#harness/options/checks.ts"
import { run } from "#harness/run.ts"
import { apiServerCases } from "#properties/cases/api-server.ts"
import { eventCases } from "#properties/cases/events.ts"
import { inputOf } from "#harness/suite/input.ts"
import { runsOf } from "#harness/suite/sharing.ts"
import { outcomeProperties } from "#properties/outcome.ts"

const play = (cases) => {
  const aborted = []
  const listen = ({ event }) => {
    if (event.type === "operation.completed" && event.outcome !== "ok") aborted.push(event.operation.topic)
  }
  const { options } = judging()
  const properties = [...options.properties, ...outcomeProperties]
  const { broken, undecided } = run(inputOf(cases, 1), { ...options, properties, listen })
  return { aborted: cases.filter(({ id }) => aborted.includes(id)).map(({ name }) => name), broken, undecided }
}

it.each(runsOf([...apiServerCases(), ...eventCases()], "virtual").map((cases) => [cases[0].name, cases]))(
  "each request is answered as its case says, and all checks hold: %s",
  (_, cases) => expect(play(cases)).toEqual({ aborted: [], undecided: [] })
)

it("a case fails if the API server admits what it must refuse", () => {
  const one = apiServerCases().find(({ name }) => name === "A LimitRange bounds the size of a claim")
  expect(play([{ ...one, given: one.given.slice(1) }]).aborted).toEqual([one.name])
})
