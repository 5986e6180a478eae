/** The files of the stored runs: what they cover, that they give back what was played, and how stale they are. */
import { readdirSync, statSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { generatorFor } from "#harness/dev/stored-runs/batches.ts"
import { played } from "#harness/dev/stored-runs/play.ts"
import { writeStoredRuns } from "#harness/dev/stored-runs/write.ts"
import { Random } from "#harness/generate/directed/random.ts"
import { lastingFaults } from "#harness/search/incidents/faults.ts"
import { spaced } from "#harness/search/incidents/responses.ts"
import { actions, faultNames } from "#harness/search/recipes/actions.ts"
import { workloadKinds } from "#harness/search/recipes/feature.ts"
import { appliesTo } from "#harness/search/recipes/generator.ts"
import { features } from "#harness/search/recipes/interests.ts"
import { storedDirectory } from "#harness/search/stored/format.ts"
import { stateOf } from "#harness/search/stored/object-state.ts"
import { StoredRuns } from "#harness/search/stored/runs.ts"
import { newDirectory } from "#properties/testing/cli.ts"

const changesIn = (lines) => lines.filter(({ event }) => event.type.startsWith("object."))
const allLinesOf = (runs, number) => runs.linesOf(runs.at(number), new Set(runs.index.columns))
const sorted = (value) =>
  JSON.stringify(value, (_, part) => (part?.constructor === Object ? Object.entries(part).sort() : part))

describe("a stored run", () => {
  const generator = generatorFor([])
  const all = Array.from({ length: 5 }, (_, index) => {
    const random = new Random(1, `round trip ${index}`)
    return played({ recipe: generator.vary(generator.generate(random), random), covers: [`row ${index}`] })
  }).filter(Boolean)
  const stored = (given) => {
    const directory = newDirectory()
    writeStoredRuns(given, 1, directory)
    return new StoredRuns(directory)
  }

  it("has its recipe, and each version with its writer, up to random names and revisions", () => {
    expect(all.length).toBeGreaterThan(2)
    for (const run of all) {
      const runs = stored([run])
      expect(runs.recipeOf(0)).toEqual(JSON.parse(JSON.stringify(run.recipe)))
      const [live, kept] = [changesIn(run.lines), changesIn(allLinesOf(runs, 0))]
      // A word stands for each that occurs at the same places, so a name keeps its references.
      const anonymous = (changes) => {
        const words = new Map()
        const text = sorted(
          changes.map(({ at_ms, event: { object, type, writer } }) => {
            const { managedFields: _fields, resourceVersion: _revision, ...metadata } = object.metadata
            return [Math.floor(at_ms / 100), type, writer, { ...object, metadata }]
          })
        )
        const isRandom = (word) => word.length >= 5 && !/^[A-Za-z]*[aeiou][A-Za-z]*$/.test(word)
        return text
          .replaceAll(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g, (uid) => uid.replaceAll("-", "0"))
          .replaceAll(/[\dA-Za-z]+/g, (word) => (isRandom(word) ? `#${words.getOrInsert(word, words.size)}` : word))
      }
      expect(anonymous(kept)).toEqual(anonymous(live))
    }
  })

  it("is left out if it shows nothing new", () => {
    expect(stored([all[0], all[1], all[0]]).index.runs).toBe(2)
  })
})

describe("the package's stored runs", () => {
  const runs = new StoredRuns()
  const all = Array.from({ length: runs.index.runs }, (_, number) => ({ ...runs.at(number), ...runs.recipeOf(number) }))
  const actionsOf = ({ happenings }) => happenings.flatMap(({ name, type }) => (type === "action" ? name : []))
  const namesIn = (table) => Object.keys(table).filter((name) => table[name].onlyFor === undefined)
  const usersActions = namesIn(actions).filter((name) => !faultNames.has(name))
  const fit = (...entries) => workloadKinds.some((kind) => entries.every((entry) => appliesTo(entry, kind)))
  const shareIn = (wanted, shown) => {
    const known = new Set(shown)
    return wanted.filter((one) => known.has(one)).length / wanted.length
  }

  it("are at least 15,000, in at most 20 MB", () => {
    const bytes = readdirSync(storedDirectory).map((file) => statSync(join(storedDirectory, file)).size)
    expect(all.length).toBeGreaterThanOrEqual(15_000)
    expect(bytes.reduce((sum, size) => sum + size)).toBeLessThanOrEqual(20e6)
  })

  // The API server refuses a few combinations, and the tables may have gained rows since.
  it("cover the combinations of the generator's tables", () => {
    const withAction = namesIn(features).flatMap((feature) =>
      namesIn(actions).flatMap((action) => (fit(features[feature], actions[action]) ? `${feature} ${action}` : []))
    )
    const ofActions = usersActions.flatMap((first) =>
      usersActions.flatMap((second) => (fit(actions[first], actions[second]) ? `${first} ${second}` : []))
    )
    const withFault = lastingFaults.flatMap(({ name }) =>
      usersActions.filter((action) => action !== "scale").map((action) => `${name} ${spaced(action)}`)
    )
    const shares = [
      shareIn(
        withAction,
        all.flatMap((run) => Object.keys(run.features).flatMap((one) => actionsOf(run).map((name) => `${one} ${name}`)))
      ),
      shareIn(
        ofActions,
        all.map((run) => actionsOf(run).join(" "))
      ),
      shareIn(
        withFault,
        all.map(({ pair }) => `${pair?.fault} ${pair?.response}`)
      )
    ]
    process.stderr.write(`covered: features with actions, pairs of actions, faults with responses: ${shares}\n`)
    for (const share of shares) expect(share).toBeGreaterThan(0.9)
  })

  it("include elections, Events, conditions and long waits", () => {
    const kinds = [
      ({ extra }) => extra === "elections",
      ({ extra }) => extra === "events",
      ({ conditions }) => conditions !== undefined,
      ({ end_ms }) => end_ms > 30 * 60_000
    ]
    for (const isOfKind of kinds) expect(all.filter(isOfKind).length).toBeGreaterThan(50)
  })

  it("are mostly what this simulator does", () => {
    const sample = all.filter(({ events }, index) => index % 499 === 0 && events < 6_000)
    const statesIn = (lines) => {
      const states = changesIn(lines).map(({ event }) => [...stateOf(event.object).split(/\W+/)].sort().join())
      return new Set(states)
    }
    const shares = sample.map(({ extra, number }) => {
      const now = statesIn(played({ recipe: runs.recipeOf(number), covers: [], extra })?.lines ?? [])
      const then = statesIn(allLinesOf(runs, number))
      return then.intersection(now).size / then.union(now).size
    })
    const mean = shares.reduce((sum, share) => sum + share) / shares.length
    const same = shares.filter((share) => share === 1).length
    process.stderr.write(`stored runs: ${same} of ${sample.length} have the same states today; mean share ${mean}\n`)
    expect(mean, "run `npm run generate -- stored-runs`").toBeGreaterThan(0.6)
  })
})
