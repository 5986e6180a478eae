/** A case fails on the bug that it names, by its outcome alone. */
import { Effect } from "effect"
import { expect, it } from "vitest"
import { SharedParts } from "#impl/controller/shared-parts.ts"
import { Informers } from "#impl/informer.ts"
import { playTogether } from "#harness/dev/strength/simulated-suite.ts"
import { casesOf } from "#properties/cases/suites.ts"
import { outcomeProperties } from "#properties/outcome.ts"

const discardsFailedProbes = { kubelet: { thresholds: () => ({ success: 1, failure: Infinity }) } }

const withFirstNodes = (informers) => {
  const nodes = informers.of("nodes")
  const first = new Map()
  nodes.addHandlers({ added: (node) => void first.set(node.metadata.name, node) })
  const own = (name) => (typeof nodes[name] === "function" ? nodes[name].bind(nodes) : nodes[name])
  const stale = new Proxy(nodes, { get: (_, name) => (name === "get" ? (key) => first.get(key) : own(name)) })
  return { ...informers, of: (resource) => (resource === "nodes" ? stale : informers.of(resource)) }
}
const runOf = (controller, run) =>
  controller === "endpointslice-controller" ? Effect.updateService(run, Informers, withFirstNodes) : run
const ignoresNodeUpdates = { program: (_, program) => Effect.provideService(program, SharedParts, { runOf }) }

it.each([
  ["A startup probe never succeeds", "kubelet", discardsFailedProbes, '"hasSigterm":false'],
  ["A Node's zone changes, and then a pod on it is added", "endpointslice-controller", ignoresNodeUpdates, "zone-c"]
])("%s", (name, component, bug, symptom) => {
  const cases = casesOf(component).filter((one) => one.name === name)
  const violationsWith = (parts) => playTogether(cases, 1, { properties: outcomeProperties, parts }).violations
  expect(violationsWith({})).toEqual([])
  expect(violationsWith(bug)).toMatchObject([{ found: expect.stringContaining(symptom) }])
})

it.each([
  ["disruption-controller", "budget-not-synced"],
  ["cronjob-controller", "missed-time-overlooked"],
  ["daemonset-controller", "taint-not-synced"]
])("the cases of the %s show the cause of %s", (component, defect) => {
  const cases = casesOf(component).filter(({ ends = [] }) => ends.some(({ knownDefect }) => knownDefect === defect))
  expect(cases).not.toEqual([])
  for (const one of cases) expect(playTogether([one], 1, { properties: outcomeProperties }).violations).toEqual([])
})
