/** The stored vectors agree with the charts as XState itself runs them, and leave no transition or guard out. */
import { readFileSync } from "node:fs"
import { isDeepStrictEqual } from "node:util"
import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import { type AnyStateMachine, initialTransition, transition } from "xstate"
import { charts } from "#model/cluster.ts"
import { Line } from "#model/events.ts"
import { Conformance } from "#harness/checks/conformance.ts"
import { reasonOf } from "#harness/checks/conformance/failure-message.ts"
import { Structure } from "#harness/checks/conformance/structure.ts"
import { packageFile } from "#harness/package-files.ts"
import { type ChartVectors, chartVectors, type Offered, type Step, storedVectors } from "#harness/spec/chart-vectors.ts"
import { generate } from "#harness/spec/chart-vectors/generate.ts"
import { unexplained } from "#harness/spec/chart-vectors/missing.ts"
import { moveOf } from "#harness/spec/chart-vectors/steps.ts"

const json = (value: unknown): unknown => value === undefined ? undefined : JSON.parse(JSON.stringify(value))
const received = ({ actor, at_ms, clock_ms, entity, event, seq }: Offered): any =>
  ({ seq, at_ms, clock_ms, actor, entity, ...event })

/** Where the vectors and the machine disagree. */
const disagreements = (vectors: ChartVectors, given: AnyStateMachine): ReadonlyArray<string> => {
  const found: Array<string> = []
  let falseGuards: Array<string> = []
  const machine = given.provide({ guards: Object.fromEntries(Object.entries<any>(given.implementations.guards)
    .map(([name, guard]) => [name, (args: unknown) => guard(args) || !falseGuards.push(name)])) })
  const { nodes, transitions } = new Structure(machine)
  const definitions = nodes.flatMap(({ state }) => [...state.transitions.values()].flat())
  const [initial] = initialTransition(machine, {} as never) as any
  const select = (snapshot: any, event: any): ReadonlyArray<any> => {
    falseGuards = []
    return machine.getTransitionData(snapshot, event)
  }
  const play = (name: string, steps: ReadonlyArray<Step>) => {
    const covers = new Set<number>()
    let snapshot = initial
    for (const step of steps) {
      const taken = select(snapshot, received(step))
      for (const one of taken) covers.add(definitions.indexOf(one))
      const [next, actions] = transition(machine, snapshot, received(step)) as any
      const emits = actions.filter(({ type }: any) => type === "xstate.emit").map(({ params }: any) => params.event)
      snapshot = next
      if (taken.length === 0) found.push(`${name}: step ${step.seq} is refused`)
      else if (!isDeepStrictEqual([next.value, json(emits)], [step.state, step.emits ?? []])) {
        found.push(`${name}: step ${step.seq} has another state or other obligations`)
      }
    }
    return { snapshot, covers: [...covers].toSorted((a, b) => a - b) }
  }

  for (const { covers, falseGuard, name, steps } of vectors.accepted) {
    if (play(name, steps).covers.join() !== covers.join()) found.push(`${name}: takes other transitions`)
    if (falseGuard !== undefined && !falseGuards.includes(falseGuard)) found.push(`${name}: the guard is not false`)
  }
  for (const { event, guard, name, reason, steps } of vectors.rejected) {
    const { snapshot } = play(name, steps)
    if (select(snapshot, received(event)).length > 0) found.push(`${name}: is accepted`)
    else if (guard === null ? falseGuards.length > 0 : !falseGuards.includes(guard)) found.push(`${name}: other guards`)
    else {
      const guards = transitions.filter(({ descriptor, source }) => descriptor === event.event.type
        && snapshot._nodes.includes(source.state)).map((one) => String(one.guard))
      if (reasonOf(vectors.chart, guards, snapshot.context, received(event)) !== reason) found.push(`${name}: reason`)
    }
  }

  const shown = new Set<unknown>([...vectors.accepted.flatMap(({ covers }) => covers),
    ...vectors.rejected.map(({ guard }) => guard)])
  const lacking = [...new Set(transitions.flatMap(({ guard, index }) => [index, guard ?? index]))]
    .filter((one) => !shown.has(one)).map(String).toSorted()
  const listed = vectors.missing.filter(({ reason }) => !reason.startsWith(unexplained))
    .map((one) => String("guard" in one ? one.guard : one.transition)).toSorted()
  if (lacking.join() !== listed.join()) found.push(`without a vector: ${lacking.join()}; explained: ${listed.join()}`)
  if (!isDeepStrictEqual(json(initial.context?.limits), vectors.limits)) found.push("the limits differ")
  return found
}

const advice = (chart: string): string =>
  `the vectors do not fit the chart: run \`npm run generate -- vectors ${chart}\``
const elector = "leader-election.elector"

describe("the stored vectors", () => {
  it("are those of the model's charts", () => {
    expect([...storedVectors().keys()], "run `npm run generate -- vectors`").toEqual(Object.keys(charts).toSorted())
    expect(() => chartVectors("elector")).toThrow("there are no test vectors for the chart \"elector\"")
  })
  it.each(Object.keys(charts))("of %s agree with XState", (chart) => {
    const vectors = chartVectors(chart)
    expect(disagreements(vectors, charts[chart]!), advice(chart)).toEqual([])
    for (const list of [vectors.accepted, vectors.rejected]) {
      expect(new Set(list.map(({ name }) => name)).size).toBe(list.length)
    }
  })
  it("get the same verdicts as lines of a trace", () => {
    const isLine = Schema.is(Line)
    for (const chart of storedVectors().keys()) {
      const { accepted, rejected } = chartVectors(chart)
      const wrong = [...accepted, ...rejected].filter((vector) => {
        const checker = new Conformance({ charts: { [chart]: charts[chart]! } })
        const lines = [...vector.steps, ..."event" in vector ? [vector.event] : []].map((step) => ({ ...step, chart }))
        const verdicts = lines.map((line) => isLine(line) ? checker.line(line)?.why : "not a line")
        return verdicts.pop() !== ("event" in vector ? "refused" : undefined) || verdicts.some(Boolean)
      })
      expect(wrong.map(({ name }) => name), advice(chart)).toEqual([])
    }
  })
  it("include the example of the manual", () => {
    const manual = readFileSync(packageFile("docs/reference/test-vectors.md"), "utf8")
    const [, example] = /In `(isOverdue: .*?)`/.exec(manual)!
    expect(chartVectors(elector).rejected.map(({ name }) => name)).toContain(example)
  })
})

describe("a changed chart disagrees with its vectors", () => {
  const { isOverdue } = charts[elector]!.implementations.guards as any
  const shiftedBy = (ms: number) => disagreements(chartVectors(elector), charts[elector]!.provide({ guards: {
    isOverdue: ({ context, event }: any) => isOverdue({ context, event: { ...event, clock_ms: event.clock_ms + ms } })
  } }))
  it("if a bound moves by 1 ms", () => {
    expect(shiftedBy(1)).toEqual(["isOverdue: clock_ms too low: is accepted"])
    expect(shiftedBy(-1)).toContainEqual(expect.stringMatching(/^isOverdue: clock_ms at its lowest: .* is refused/))
  })
  it("if a guard has no vector", () => {
    const vectors = chartVectors(elector)
    expect(disagreements({ ...vectors, rejected: vectors.rejected.filter(({ guard }) => guard !== "isOwn") },
      charts[elector]!)).toEqual(["without a vector: isOwn; explained: "])
  })
})

describe("the generator", () => {
  it("covers a chart from the event schemas alone, and changes nothing the second time", () => {
    const vectors = json(generate(elector, [])) as ChartVectors
    expect(disagreements(vectors, charts[elector]!)).toEqual([])
    expect(generate(elector, [], vectors)).toEqual(vectors)
  })
  it("replaces a stored vector that is no longer valid", () => {
    const stored = chartVectors(elector)
    const [first, second, ...others] = stored.accepted
    const vectors = generate(elector, others.map(({ steps }) => steps.map(moveOf)),
      { ...stored, accepted: [first!, { ...second!, steps: second!.steps.slice(1) }] })
    expect(vectors.accepted[0]).toEqual(first)
    expect(disagreements(json(vectors) as ChartVectors, charts[elector]!)).toEqual([])
  })
})
