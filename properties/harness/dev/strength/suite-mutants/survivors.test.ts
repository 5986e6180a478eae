/** Keeps the tables of survivors in step with impl/, without playing a mutant. */
import { readdirSync } from "node:fs"
import { expect, it } from "vitest"
import { mutantsIn } from "#harness/dev/strength/code-mutation/sample.ts"
import { areas, sourcesOf } from "#harness/dev/strength/suite-mutants/areas.ts"
import { differencesOf, scoreOf } from "#harness/dev/strength/suite-mutants/command.ts"
import { named } from "#harness/dev/strength/suite-mutants/listing.ts"
import { parseSurvivors, survivorsFolder, survivorsOf } from "#harness/dev/strength/suite-mutants/survivors.ts"
import { allRequirements } from "#model/steps/requirements.ts"

const namesIn = async (sources) => named(await mutantsIn(sources), sources).map(({ name }) => name)

it.each(readdirSync(survivorsFolder).map((file) => file.replace(/\.txt$/, "")))(
  "the survivors of %s are mutants of the source, and cite requirements that exist",
  async (area) => {
    const names = new Set(await namesIn(sourcesOf(areas.get(area))))
    const survivors = survivorsOf(area)
    expect(survivors.size).toBeGreaterThan(0)
    const advice = `Delete these lines. "npm run measure -- mutants --suites ${area} --only TEXT" plays the new mutants`
    expect(
      [...survivors.keys()].filter((name) => !names.has(name)),
      advice
    ).toEqual([])
    const cited = [...survivors.values()].flatMap(({ reason }) => reason.match(/(?<=\()[a-z.-]+\/[a-z-]+(?=\))/g) ?? [])
    expect(cited.filter((id) => !allRequirements.has(id))).toEqual([])
  }
)

it("a mutant keeps its name when other lines change, and loses it when its own code does", async () => {
  const namesOf = (content) => namesIn([{ name: "impl/x.ts", content, mutate: true }])
  const name = "x.ts: f(«a < b» → a <= b"
  expect(await namesOf("g(1 + 2)\nf(a < b)")).toContain(name)
  expect(await namesOf("f(a < b)\nf(a < b)")).toEqual(expect.arrayContaining([name, `${name} #2`]))
  expect(await namesOf("f(a < c)")).not.toContain(name)
})

it("a table needs a known kind, and one reason for each mutant", () => {
  expect(() => parseSurvivors("harmless: It is.\n  a")).toThrow("must begin with one of")
  expect(() => parseSurvivors("gap: No case.\n  a\n\nallowed: It is.\n  a")).toThrow('"a" has two reasons')
})

it("the score counts the equivalent and the unreached mutants, and the report names a wrong table", () => {
  const table = parseSurvivors("equivalent: It is.\n  same\n  dead\n")
  const fates = { dead: "killed", same: "same value", far: "unreached" }
  const results = Object.entries(fates).map(([name, fate]) => ({ name, fate, line: 1, evidence: "a case" }))
  expect(scoreOf(results, table)).toBe(
    "1 of 3 killed (33.3 %); 1 equivalent, 0 allowed, 0 undecided, 0 gap, 1 without a reason"
  )
  expect(differencesOf(results, table)).toEqual([
    "killed, but in the table, by a case\n  dead",
    "unreached, at line 1\n  far"
  ])
})
