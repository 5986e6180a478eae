/** Generates combinations of values. Each is about one template, because most bugs need keys that it reads together. */
import * as fc from "fast-check"
import type { ChartKeys, Key } from "#properties/harness/modes/manifests/values/chart-keys.ts"
import {
  type Combination,
  distinctSettings,
  isEmpty,
  type KeyPath,
  keyText,
  startsWith,
  valueAt
} from "#properties/harness/modes/manifests/values/setting.ts"
import type { Template } from "#properties/harness/modes/manifests/values/templates.ts"

const keys_max = 10

const reads = ({ reads: paths }: Template, { path }: Key): boolean =>
  paths.some((other) => startsWith(path, other) || startsWith(other, path))

export class Combinations {
  readonly #chart: ChartKeys
  readonly #byPath: ReadonlyMap<string, Key>
  /** What each combination begins with, so that the chart renders. */
  start: Combination = []

  constructor(chart: ChartKeys) {
    this.#chart = chart
    this.#byPath = new Map(chart.keys.map((key) => [keyText(key.path), key]))
  }

  /** Values for the empty keys that the chart passes to `required`. */
  get required(): Combination {
    return this.#turnedOn(this.#chart.templates.required)
  }

  keysOf(template: Template): ReadonlyArray<Key> {
    return this.#chart.keys.filter((key) => reads(template, key))
  }

  /** The settings under which the key is most likely to have an effect. */
  contextOf(key: Key): Combination {
    const readers = this.#chart.templates.all.filter((template) => reads(template, key))
    const guards = readers.map((template) => this.#guardsOf(template)).toSorted((a, b) => a.length - b.length)[0] ?? []
    const all = distinctSettings([...this.start, ...guards, ...this.#switchesAbove(key.path)])
    const near = this.required.filter(({ path }) => all.some((other) => startsWith(path, other.path.slice(0, -1))))
    return distinctSettings([...near, ...all]).filter(({ path }) => keyText(path) !== keyText(key.path))
  }

  /** The same with every switch on that a template reads beside the key. */
  widestContextOf(key: Key): Combination {
    const readers = this.#chart.templates.all.filter((template) => reads(template, key))
    const switches = readers.flatMap((template) => this.#turnedOn(template.reads)).filter(({ value }) => value === true)
    return distinctSettings([...this.contextOf(key), ...switches]).filter(
      ({ path }) => keyText(path) !== keyText(key.path)
    )
  }

  /** A key that no template names may be read through a variable, so some combinations draw from all keys. */
  arbitrary(templates: ReadonlyArray<Template>, includesAll: boolean): fc.Arbitrary<Combination> {
    const groups = templates.map((template) => ({ keys: this.keysOf(template), guards: this.#guardsOf(template) }))
    const usable = groups.filter(({ keys }) => keys.length > 0)
    if (includesAll || usable.length === 0) usable.push({ keys: this.#chart.keys, guards: [] })
    const { tests } = this.#chart
    const base = fc.oneof(
      { weight: 3, arbitrary: fc.constant(this.start) },
      ...(tests.length > 0 ? [{ weight: 1, arbitrary: fc.constantFrom(...tests) }] : [])
    )
    const ofGroups = usable.map(({ guards, keys }) => ({
      weight: Math.ceil(Math.sqrt(Math.min(keys.length, 100))),
      arbitrary: this.#someOf(keys).map((chosen) => [...guards, ...chosen])
    }))
    return fc.noBias(
      fc
        .tuple(base, fc.boolean(), fc.oneof(...ofGroups))
        .map(([first, fills, chosen]) => distinctSettings([...(fills ? this.required : []), ...first, ...chosen]))
    )
  }

  /** Switches decide which lines render, so they are chosen more often. */
  #someOf(keys: ReadonlyArray<Key>): fc.Arbitrary<Combination> {
    const setting = fc.oneof(
      ...keys.map(({ candidates }) => ({
        weight: candidates.some(({ trust, value }) => trust === "choice" && typeof value !== "object") ? 2 : 1,
        arbitrary: fc.constantFrom(...candidates)
      }))
    )
    return fc
      .array(setting, { minLength: 2, maxLength: keys_max, size: "max" })
      .map((chosen) => [...chosen.flatMap(({ path }) => this.#switchesAbove(path)), ...chosen])
  }

  #guardsOf({ guards }: Template): Combination {
    return [...guards.flatMap((path) => this.#switchesAbove(path)), ...this.#turnedOn(guards)]
  }

  #switchesAbove(path: KeyPath): Combination {
    const parents = path.map((_, length) => path.slice(0, length))
    return this.#turnedOn(parents.flatMap((parent) => ["enabled", "enable", "create"].map((name) => [...parent, name])))
  }

  /** A value for each of the keys that is false or empty. */
  #turnedOn(paths: ReadonlyArray<KeyPath>): Combination {
    return paths.flatMap((path) => {
      const held = valueAt(this.#chart.defaults, path)
      const on = this.#byPath.get(keyText(path))?.candidates.find(({ value }) => value !== false)
      return on !== undefined && (held === false || isEmpty(held)) ? [on] : []
    })
  }
}
