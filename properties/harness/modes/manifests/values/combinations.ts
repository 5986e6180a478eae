/** Generates combinations of values. Each setting comes with those under which a template uses it. */
import * as fc from "fast-check"
import type { ChartKeys, Key } from "#harness/modes/manifests/values/chart-keys.ts"
import {
  type Combination,
  distinctSettings,
  flagsText,
  isEmpty,
  type KeyPath,
  keyText,
  type Setting,
  turnsOff,
  valueAt
} from "#harness/modes/manifests/values/setting.ts"
import { anyItem, type Condition } from "#harness/modes/manifests/values/template-expressions.ts"
import { reads, type Template } from "#harness/modes/manifests/values/templates.ts"

const fewKeys_max = 10
const contexts_max = 6
/** The percentages of its keys that a broad combination sets. */
const densities = [10, 25, 50]
/** A switch that turns something off also hides the other settings. */
const turningOffShare = 0.2

const distinct = (all: ReadonlyArray<Combination>): ReadonlyArray<Combination> =>
  [...Map.groupBy(all, flagsText).values()].map(([first]) => first!)

const isSet = (value: unknown): boolean => !isEmpty(value) && value !== false && value !== 0

/** A guess causes problems that say nothing about the chart. */
const plausibleOf = ({ candidates }: Key): Combination => candidates.filter(({ trust }) => trust !== "guess")

export class Combinations {
  readonly #chart: ChartKeys
  readonly #byPath: ReadonlyMap<string, Key>
  readonly #contexts = new Map<Key, ReadonlyArray<Combination>>()
  /** What each combination begins with, so that the chart renders. */
  start: Combination = []

  constructor(chart: ChartKeys) {
    this.#chart = chart
    this.#byPath = new Map(chart.keys.map((key) => [keyText(key.path), key]))
  }

  /** A value for each of the keys that is false or empty. */
  turnedOn(paths: ReadonlyArray<KeyPath>): Combination {
    return this.#meeting(paths.map((path) => ({ path, wants: true })))
  }

  /** The settings under which each object of these templates renders. */
  forObjects(templates: ReadonlyArray<Template>): ReadonlyArray<Combination> {
    const all = templates.flatMap(({ guards }) => guards.map((conditions) => this.#meeting(conditions)))
    return distinct(all.filter(({ length }) => length > 0))
  }

  /** The settings under which a template uses the key, the fewest first. There is at least one context. */
  contextsOf(key: Key): ReadonlyArray<Combination> {
    const known = this.#contexts.get(key)
    if (known !== undefined) return known
    const uses = this.#chart.templates.uses.filter((use) => reads(use, key.path))
    const writing = uses.filter(({ consumer }) => consumer !== "if")
    const all = (writing.length > 0 ? writing : uses).map(({ conditions }) => this.#meeting(conditions, key.path))
    const contexts = (all.length > 0 ? all : [[]]).map((context) =>
      distinctSettings([...this.#switchesAbove(key.path), ...context]).filter(
        ({ path }) => keyText(path) !== keyText(key.path)
      )
    )
    const fewest = distinct(contexts).toSorted((a, b) => a.length - b.length)
    this.#contexts.set(key, fewest.slice(0, contexts_max))
    return this.#contexts.get(key)!
  }

  /** A few keys that one of the templates reads together. Switches decide which lines render, so they count double. */
  narrow(templates: ReadonlyArray<Template>): fc.Arbitrary<Combination> {
    const groups = templates.map((template) => this.#keysOf([template])).filter(({ length }) => length > 0)
    if (groups.length === 0) return this.broad(undefined)
    const ofGroups = groups.map((keys) => {
      const ofKeys = keys.map((key) => ({
        weight: typeof key.candidates[0]!.value === "boolean" ? 2 : 1,
        arbitrary: this.#settingOf(key)
      }))
      return {
        weight: Math.ceil(Math.sqrt(Math.min(keys.length, 100))),
        arbitrary: fc.array(fc.oneof(...ofKeys), { minLength: 2, maxLength: fewKeys_max, size: "max" })
      }
    })
    return this.#onBase(fc.oneof(...ofGroups))
  }

  /** A share of the keys that the templates read, or of all keys. A few of these cover most pairs of settings. */
  broad(templates: ReadonlyArray<Template> | undefined): fc.Arbitrary<Combination> {
    const keys = this.#keysOf(templates)
    const withDensity = (density: number): fc.Arbitrary<ReadonlyArray<Combination>> => {
      const ofKeys = keys.map((key) => {
        const chosen = this.#settingOf(key)
        return fc.tuple(chosen, fc.nat(99)).map(([settings, roll]) => {
          const limit = settings.some(turnsOff) ? density * turningOffShare : density
          return roll < limit ? settings : []
        })
      })
      return fc.tuple(...ofKeys)
    }
    return this.#onBase(fc.oneof(...densities.map(withDensity)))
  }

  #onBase(parts: fc.Arbitrary<ReadonlyArray<Combination>>): fc.Arbitrary<Combination> {
    const { tests } = this.#chart
    const ofTests = tests.length > 0 ? [{ weight: 1, arbitrary: fc.constantFrom(...tests) }] : []
    const base = fc.oneof({ weight: 3, arbitrary: fc.constant<Combination>([]) }, ...ofTests)
    return fc.noBias(
      fc.tuple(base, parts).map(([first, chosen]) => distinctSettings([...this.start, ...first, ...chosen.flat()]))
    )
  }

  #keysOf(templates: ReadonlyArray<Template> | undefined): ReadonlyArray<Key> {
    const isRead = ({ path }: Key): boolean =>
      templates?.some(({ uses }) => uses.some((use) => reads(use, path))) ?? true
    return this.#chart.keys.filter((key) => plausibleOf(key).length > 0 && isRead(key))
  }

  /** One of the key's values, after one of its contexts. */
  #settingOf(key: Key): fc.Arbitrary<Combination> {
    const contexts = this.contextsOf(key).map((context) => context.filter(({ trust }) => trust !== "guess"))
    return fc
      .tuple(fc.constantFrom(...contexts), fc.constantFrom(...plausibleOf(key)))
      .map(([context, setting]) => [...context, setting])
  }

  /** A template may test a switch in a way that the analysis does not follow. */
  #switchesAbove(path: KeyPath): Combination {
    const parents = path.map((_, length) => path.slice(0, length))
    return this.turnedOn(parents.flatMap((parent) => ["enabled", "enable", "create"].map((name) => [...parent, name])))
  }

  /** Settings for the conditions that the defaults do not meet. Those inside a loop are about the entry of `within`. */
  #meeting(conditions: ReadonlyArray<Condition>, within: KeyPath = []): Combination {
    const settings = conditions.flatMap(({ path: pattern, wants }): Setting | [] => {
      const path = pattern.map((name, index) => (name === anyItem ? (within[index] ?? name) : name))
      const meets = (value: unknown): boolean =>
        typeof wants === "string" ? String(value) === wants : isSet(value) === wants
      if (meets(valueAt(this.#chart.defaults, path))) return []
      return this.#byPath.get(keyText(path))?.candidates.find(({ value }) => meets(value)) ?? []
    })
    return distinctSettings(settings)
  }
}
