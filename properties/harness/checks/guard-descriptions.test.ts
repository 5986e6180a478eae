import { describe, expect, it } from "vitest"
import { charts } from "#model/cluster.ts"
import { compile } from "#harness/checks/conformance/compile.ts"
import { describeGuard, describeTerms } from "#harness/checks/guard-descriptions.ts"
import { chartVectors } from "#harness/spec/chart-vectors.ts"
import { specification } from "#harness/spec/specification.ts"

const spec = specification()
const envelope = ["clock_ms", "actor", "entity"]
const named = (text: string, prefix: string): Array<string> =>
  [...text.matchAll(new RegExp(`\`${prefix}\\.(\\w+)`, "g"))].map((match) => match[1]!)
const textsOf = ({ actions, guards, terms }: typeof spec.charts[number]): string =>
  [...guards.map(({ requires }) => requires), ...actions.map(({ description }) => description),
    ...Object.values(terms)].join(" ")

it("describes every guard beside its code", () => {
  const guards = Object.entries(charts).flatMap(([chart, { implementations }]) =>
    Object.entries<any>(implementations.guards).map(([name, { description }]) => ({ chart, name, description })))
  expect(guards.length).toBeGreaterThan(469)
  expect(guards.filter(({ description }) => description === undefined)).toEqual([])
})

it("describes every action", () => {
  expect(spec.charts.flatMap(({ actions, name }) =>
    actions.filter(({ description }) => description === "").map((action) => `${name} ${action.name}`))).toEqual([])
})

it("names only event fields and limits that the chart has", () => {
  const unknown = spec.charts.flatMap((chart) => {
    const text = textsOf(chart)
    const fields = spec.events.filter(({ type }) => chart.events.includes(type))
      .flatMap((event) => event.fields.map(({ name }) => name)).concat(envelope)
    const limits = chart.limits.map((id) => id.split(".")[1])
    const bare = [...text.matchAll(/`([a-z]\w*(?:_ms|_ms_max|_ms_min|Jitter|ExitCode|Threshold))`/g)]
      .map((match) => match[1]!)
      .filter((name) => !["run_ms", "stop_ms", "since_ms", "started_ms", "wall_ms"].includes(name))
    return [...named(text, "event").filter((field) => !fields.includes(field)),
      ...named(text, "context.limits").filter((limit) => !(limit in (chart.context["limits"] as object))),
      ...bare.filter((limit) => !limits.includes(limit))].map((name) => `${chart.name} ${name}`)
  })
  expect(unknown).toEqual([])
})

describe("on the test vectors", () => {
  /** Runs the code, and returns the fields that it read. */
  const reads = (code: (args: object) => unknown, args: Record<string, any>) => {
    const paths = new Set<string>()
    const watched = (value: any, path: string): any => new Proxy(value ?? {}, {
      get: (target, key: string) => {
        if (key === "limits") return watched(target[key], `${path}.limits`)
        if (key !== "type") paths.add(`${path}.${key}`)
        return target[key]
      }
    })
    code({ context: watched(args["context"], "context"), event: watched(args["event"], "event") })
    return [...paths]
  }

  it("names each field that a guard reads and that an action changes", () => {
    const omitted: Array<string> = []
    const compared = new Set<string>()
    for (const { actions, guards, name } of spec.charts) {
      const machine = charts[name]!
      const expectNamed = (what: string, text: string, paths: ReadonlyArray<string>) => {
        for (const path of paths.filter((one) => !compared.has(`${name} ${what}: ${one}`))) {
          compared.add(`${name} ${what}: ${path}`)
          const whole = [text, ...Object.values(describeTerms(name, [text]))].join(" ")
          if (!new RegExp(`\`${path}[\`.]`).test(whole)) omitted.push(`${name} ${what}: ${path}`)
        }
      }
      const chart = compile(machine)
      for (const { steps } of chartVectors(name).accepted) {
        const instance = chart.start()
        for (const { event: payload, ...line } of steps) {
          const args = { context: instance.context as any, event: { ...line, ...payload } }
          chart.step(instance, args.event)
          const taken = chart.taken!.transitions
          for (const guard of guards.filter((one) => taken.some(({ guard }) => guard === one.name))) {
            expectNamed(guard.name, guard.requires, reads(machine.implementations.guards[guard.name] as any, args))
          }
          const ran = actions.filter((one) => taken.some(({ actions }) => actions.includes(one.name)))
          expectNamed(ran.map((one) => one.name).join(), ran.map((one) => one.description).join(" "),
            Object.entries(instance.context ?? {}).filter(([key, value]) => value !== args.context[key])
              .map(([key]) => `context.${key}`))
        }
      }
    }
    expect(compared.size).toBeGreaterThan(2_000)
    expect(omitted).toEqual([])
  })
})

it("defines the terms of a chart's descriptions, also those within other terms", () => {
  const { terms } = spec.charts.find(({ name }) => name === "job.job")!
  expect(terms["the kind's rules"]).toContain("`status.ready` exceeds `status.active`")
  expect(Object.keys(terms)).toEqual(expect.arrayContaining(["a valid update", "the deletion proceeds"]))
  const unused = spec.charts.flatMap((chart) => Object.keys(charts[chart.name]!.root.meta?.terms ?? {})
    .filter((term) => !spec.charts.some((one) => term in one.terms)))
  expect(unused).toEqual([])
})

it("gives the causes of a rejection, and describes an unknown guard by its name", () => {
  expect(describeGuard("job.job", "isActive").rejectsWhen)
    .toEqual(expect.arrayContaining(["its UID changed", "status.failed decreased"]))
  expect(describeGuard("constructor", "isNextEntry")).toEqual({ requires: "is next entry", rejectsWhen: [] })
})
