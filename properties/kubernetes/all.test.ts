/** The list of properties is complete, and its ids and sentences are unique. */
import { readdirSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { charts } from "#model/cluster.ts"
import { invariantOf, invariants } from "#model/invariants.ts"
import { notObserved } from "#properties/testing/unobserved-invariants.ts"
import { properties as ours } from "#properties/kubernetes/all.ts"
import { recordedOnly } from "#properties/kubernetes/recorded-only.ts"
import { rarePremises } from "#properties/kubernetes/node-network.ts"
import released from "#properties/framework/released-names.json" with { type: "json" }
import { idOfName } from "#properties/framework/released-names.ts"

/** Includes the properties of controllers that only a recorded cluster has. */
const properties = [...ours, ...recordedOnly, ...rarePremises]
const ids = properties.map(({ id }) => id)

/** Invariants that must be covered by a property of the simulated cluster. */
const owed = [
  1, 2, 10, 11, 14, 15, 17, 18, 19, 20, 21, 25, 36, 37, 38, 39, 40, 41, 42, 43, 44, 45, 53, 64, 68, 69, 71, 73, 74, 75,
  76, 79, 80, 106, 109, 112
]

describe("all properties", () => {
  it("cover every invariant that is required", () => {
    const demands = ours.filter(({ kind }) => kind !== "sometimes")
    const covered = new Set<number>(demands.flatMap(({ invariants }) => invariants))
    expect(owed.filter((number) => !covered.has(number))).toEqual([])
  })
  it("number at least 34, of which at least 15 guard against vacuous checks", () => {
    expect(ours.filter(({ kind }) => kind !== "sometimes").length).toBeGreaterThanOrEqual(34)
    expect(ours.filter(({ kind }) => kind === "sometimes").length).toBeGreaterThanOrEqual(15)
  })
  it("include those without an invariant number", () => {
    expect(ids).toEqual(
      expect.arrayContaining(["scheduler.feasible-pod-scheduled", "node-lifecycle.user-taint-preserved"]))
  })
  it.each(["id", "says"])("have a unique %s", (field) => {
    const values = properties.map((property) => property[field])
    expect(values.filter((value, i) => values.indexOf(value) !== i)).toEqual([])
  })
  it("have ids of the form component.claim, where the component is a file of the model", () => {
    const components = ["../../model", "../../model/controllers"]
      .flatMap((folder) => readdirSync(new URL(folder, import.meta.url)))
    const isWellFormed = (id) =>
      /^[a-z]+(-[a-z]+)*\.[a-z]+(-[a-z]+)*$/.test(id) && components.includes(`${id.split(".")[0]}.ts`)
    expect(ids.filter((id) => !isWellFormed(id))).toEqual([])
  })
  it("have ids that differ from the names of charts", () => {
    expect(Object.keys(charts).length).toBeGreaterThan(50)
    expect(ids.filter((id) => Object.hasOwn(charts, id))).toEqual([])
  })
})

describe("released names", () => {
  it("belong to properties that still exist, or to their aliases", () => {
    const aliases = properties.flatMap((property) => property.aliases ?? [])
    expect(aliases.filter((alias, i) => ids.includes(alias) || aliases.indexOf(alias) !== i)).toEqual([])
    expect(Object.keys(released).filter((id) => !ids.includes(id) && !aliases.includes(id))).toEqual([])
  })
  it("each lead to one id", () => {
    const pairs = Object.entries(released).flatMap(([id, names]) => names.map((name) => [id, name]))
    expect(pairs.filter(([id, name]) => idOfName(name) !== id)).toEqual([])
  })
  it("lead to the successor of a merged property", () => {
    expect(idOfName("a ReplicaSet never creates more pods than it wants")).toBe("replica-set.no-excess-creations")
  })
  it("are unknown for any other string", () => {
    expect(idOfName("constructor")).toBeUndefined()
  })
})

describe("the catalogue of invariants", () => {
  const all = Object.entries(invariants)
  it("has each number once", () => {
    expect(all.map(([number]) => Number(number))).toEqual(Array.from({ length: 114 }, (_, i) => i + 1))
  })
  it("gives each its own sentence and a source", () => {
    const sentences = all.map(([, { says }]) => says)
    expect(new Set(sentences).size).toBe(all.length)
    expect(all.filter(([, { says, source }]) => says.length < 20 || says.endsWith(".") || source === "")).toEqual([])
  })
  it("has each number either in a property or among those that cannot be observed yet", () => {
    const named = new Set<number>(properties.flatMap(({ invariants, kind }) => kind === "sometimes" ? [] : invariants))
    const isPromised = ([, { kind }]: (typeof all)[number]): boolean => kind !== "none"
    const numbers = all.filter(isPromised).map(([number]) => Number(number))
    expect(numbers.filter((number) => named.has(number) === number in notObserved)).toEqual([])
    expect(Object.keys(notObserved).filter((number) => !numbers.includes(Number(number)))).toEqual([])
  })
  it("contains every number that a property names, as a guarantee", () => {
    const named = new Set(properties.flatMap((property) => property.invariants))
    expect([...named].filter((number) => (invariantOf(number)?.kind ?? "none") === "none")).toEqual([])
  })
})
