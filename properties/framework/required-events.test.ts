import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import type { Line } from "#model/events.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { recordedOnly } from "#properties/kubernetes/recorded-only.ts"
import { type Need, needsOf, sourceOf, sources } from "#properties/framework/required-events.ts"
import { History } from "#properties/framework/history.ts"
import type { Property } from "#properties/framework/property.ts"
import { recordedLines } from "#properties/testing/recordings.ts"
import { decodeTrace } from "#traces/format.ts"

/** The inputs that an external implementation can provide without emitting Plimsoll's internal events. */
const visible: ReadonlySet<Need> = new Set(["objects", "times", "versions", "requests"])
/** Kinds that explain why a creation is rejected (controller/rejections.ts). A property is checked without them too. */
const exempting: ReadonlyArray<Need> = ["namespaces", "resourcequotas", "limitranges", "serviceaccounts"]
const isSource = (need: Need): boolean => need in sources
const isForOthers = (property: Property): boolean => property.kind !== "sometimes" && property.isOurs !== true
  && needsOf(property).every((need) => !isSource(need) || visible.has(need))

/** Records what a property reads besides the events that it subscribes to. */
class Asked {
  readonly needs = new Set<Need>()
  readonly history = new History()

  /** Wraps the history to record each query. */
  watched(): History {
    const { history, needs } = this
    const sourceOfPart: Readonly<Record<string, Need>> = { containers: "runtimes", processes: "processes" }
    return new Proxy(history, {
      get: (_target, name) => {
        const value: unknown = Reflect.get(history, name, history)
        if (typeof name === "string" && name in sourceOfPart) needs.add(sourceOfPart[name]!)
        if (name === "faultFree") return this.#faultFree(value as History["faultFree"])
        if (name === "now") return this.#kinds(value as object)
        if (name === "at") return (revision: number) => this.#kinds(history.at(revision))
        return typeof value === "function" ? value.bind(history) : value
      }
    })
  }
  /** External traces are assumed to have synchronized clocks. */
  #faultFree(faultFree: History["faultFree"]): History["faultFree"] {
    return new Proxy(faultFree, {
      get: (_target, name) => {
        if (name !== "doClocksAgree") this.needs.add("faults")
        const value: unknown = Reflect.get(faultFree, name, faultFree)
        return typeof value === "function" ? value.bind(faultFree) : value
      }
    })
  }
  #kinds<Stored extends object>(now: Stored): Stored {
    return new Proxy(now, {
      get: (target, name) => {
        this.needs.add(name as Need)
        return Reflect.get(target, name)
      }
    })
  }
  told(line: Line): Line {
    const { needs } = this
    // Only computing with the time counts: the context of every declared property copies it.
    const valueOf = (): number => {
      needs.add("times")
      return line.at_ms
    }
    return { ...line, at_ms: { valueOf } as unknown as number }
  }
}

const askedBy = (property: Property, traces: ReadonlyArray<ReadonlyArray<Line>>): ReadonlySet<Need> => {
  const all = new Set<Need>()
  for (const lines of traces) {
    const asked = new Asked()
    const made = property.make(asked.watched(), () => {})
    const onEvent = typeof made === "function" ? made : made.line?.bind(made)
    for (const line of lines) {
      asked.history.settle()
      asked.history.onEvent(line)
      const names = [line.event.type, ...("resource" in line.event
        ? [line.event.type.replace("object", String(line.event.resource))] : [])]
      if (property.hears?.some((start) => names.some((name) => name.startsWith(start))) !== false) {
        onEvent?.(asked.told(line))
      }
    }
    asked.history.end_ms = lines.at(-1).at_ms
    if (typeof made === "object" && "open" in made) for (const _ of made.open()) break
    if (typeof made === "object" && "holds" in made) made.holds()
    for (const need of asked.needs) all.add(need)
  }
  return all
}

describe("the required inputs of a property", () => {
  const golden = new URL("../../traces/golden.ndjson", import.meta.url)
  const some = ["chaos-1", "daemonset", "job", "pdb-drain", "statefulset"].map((name) => `${name}.ndjson.gz`)
  const traces = [decodeTrace(readFileSync(golden, "utf8"), "golden").lines, ...some.map(recordedLines)]
  const judged = [...properties, ...recordedOnly].filter(isForOthers)

  it("are known for many properties", () => expect(judged.length).toBeGreaterThan(45))

  it.each(judged.map((property) => [property.id, property] as const))("are declared: %s", (_name, property) => {
    const needs = needsOf(property)
    const isSaid = (need: Need): boolean => needs.includes(need) || exempting.includes(need)
      || property.optional?.includes(need) === true || (!isSource(need) && needs.includes("objects"))
    expect([...askedBy(property, traces)].filter((need) => !isSaid(need))).toEqual([])
  })

  it("include a source for every subscribed event", () => {
    const heard = [...properties, ...recordedOnly].flatMap(({ hears = [] }) => hears)
    expect(heard.filter((start) => sourceOf(start) === undefined)).toEqual([])
  })
})
