import { expect, it } from "vitest"
import { judging } from "#harness/options/checks.ts"
import { Run, run } from "#harness/run.ts"
import { createdBy, creating, withSmallerObject } from "#harness/generate/sessions/created-objects.ts"
import { Random } from "#harness/generate/directed/random.ts"
import { Tried } from "#harness/generate/directed/tried.ts"
import { reduce } from "#harness/shrink/counterexample.ts"
import { extremesIn, withExtreme, withValue } from "#harness/suite/extremes.ts"
import { joined } from "#harness/suite/joins.ts"
import { situationInput, writtenCases } from "#harness/suite/situations.ts"
import { variationGroups, variedInput } from "#harness/suite/variation.ts"
import { always } from "#properties/framework/property.ts"

const main = { name: "main", image: "web:1" }
const creation = (name, spec) => ({
  request: { verb: "create", resource: "pods", object: { metadata: { name }, spec } }
})

it("offers the extremes of the modelled fields, also of absent numbers", () => {
  const tolerations = [{ key: "a" }, { key: "b" }]
  const extremes = extremesIn(creation("web", { containers: [main], tolerations }))
  const valuesAt = (path) => extremes.filter((extreme) => extreme.path.join(".") === path).map(({ value }) => value)
  expect(valuesAt("spec.tolerations")).toEqual([undefined, []])
  expect(valuesAt("spec.tolerations.tolerationSeconds")).toEqual([0, -1])
  expect(valuesAt("spec.priority")).toEqual([0, -1, 2 ** 31 - 1])
})

it("sets a field in every item of a list, and removes one", () => {
  const pod = { spec: { tolerations: [{ key: "a" }, { key: "b" }] } }
  const path = ["spec", "tolerations", "key"]
  expect(withValue(pod, path, "")).toEqual({ spec: { tolerations: [{ key: "" }, { key: "" }] } })
  expect(withValue(pod, path, undefined)).toStrictEqual({ spec: { tolerations: [{}, {}] } })
})

it("gives an object that two cases create the features of both, and keeps their other steps", () => {
  const first = { given: [creation("web", { containers: [main], priority: 1 })] }
  const containers = [{ ...main, ports: [{ containerPort: 80, hostPort: 80 }] }]
  const second = { given: [creation("other", {})], when: [creation("web", { containers, priority: 2 })] }
  expect(joined(first, second).given.map((step) => createdBy(step).spec)).toEqual([{ containers, priority: 1 }, {}])
})

it("takes the largest value that validation accepts, and none that it refuses", () => {
  const step = creation("web", { containers: [{ ...main, ports: [{ containerPort: 80 }] }] })
  const portWith = (kind) => {
    const extreme = extremesIn(step).find((one) => one.path.at(-1) === "containerPort" && one.kind === kind)
    const changed = withExtreme(step, extreme)
    return changed && createdBy(changed).spec.containers[0].ports[0].containerPort
  }
  expect(["largest", "negative"].map(portWith)).toEqual([65_535, undefined])
})

it("does not join two objects into one that validation refuses", () => {
  const first = { given: [creation("web", { containers: [main] })] }
  const second = { given: [creation("web", { containers: [{ name: "other" }] })] }
  expect(joined(first, second).given).toEqual(first.given)
})

it("tries a field that few cases have as early as one that all have", () => {
  const groups = variationGroups(writtenCases().filter(({ component }) => component === "job-controller"))
  const tried = new Tried()
  const inputs = Array.from({ length: 40 }, (_, seed) => variedInput(groups, new Random(seed, "test"), tried))
  expect(JSON.stringify(inputs)).toContain('"backoffLimitPerIndex":2147483647')
})

it("offers only valid objects for shrinking", () => {
  const smaller = withSmallerObject(creation("web", { containers: [main], priority: 1 }))
  expect(smaller.map((step) => createdBy(step).spec)).toEqual([{ containers: [main] }])
})

it("shrinks a varied object to the field that causes the violation", () => {
  const spec = { containers: [main], activeDeadlineSeconds: 90, tolerations: [{ key: "a" }, { key: "b" }] }
  const step = { request: { ...creation("web", spec).request, namespace: "default" } }
  const written = situationInput([{ id: "case-1", given: [step], change_ms: 0 }], 1)
  const input = { ...written, operations: written.operations.map((one) => ({ ...one, isStrict: false })) }
  const check = (pod) => (pod.spec.activeDeadlineSeconds === undefined ? undefined : "it has a deadline")
  const options = {
    properties: [always({ id: "own.no-deadline", says: "no pod has a deadline", each: "pods", check })]
  }
  const { operations } = reduce(input, run(input, options).broken, options, Infinity).input
  expect(createdBy(operations.at(-1).steps[0]).spec).toEqual({ containers: [main], activeDeadlineSeconds: 90 })
})

const caseWithId = (id) => writtenCases().find((one) => one.id === id)

const withField = (one, resource, extreme) => {
  const changed = (step) =>
    step.request.resource === resource && createdBy(step)
      ? creating(step, withValue(createdBy(step), extreme.path, extreme.value))
      : step
  return { ...one, given: one.given.map(changed), ...(one.when && { when: one.when.map(changed) }) }
}

/** Each of these was a false alarm. */
it.each([
  ["job-16c331", "jobs", "spec.template.spec.terminationGracePeriodSeconds", -1],
  ["job-efb37c", "jobs", "spec.selector", {}],
  ["scheduler-94f4c0", "storageclasses", "volumeBindingMode", undefined],
  ["scheduler-f617a0", "pods", "spec.nodeSelector", {}],
  ["binder-f14044", "persistentvolumeclaims", "spec.storageClassName", ""],
  ["binder-d8365c", "persistentvolumeclaims", "spec.storageClassName", undefined]
])("%s holds with another value in %s %s", (id, resource, path, value) => {
  const varied = withField(caseWithId(id), resource, { path: path.split("."), value })
  expect(run(situationInput([varied], 1), judging().options).broken?.message).toBeUndefined()
})

it("a run does not wait for a probe with the largest threshold, and counts it as unchecked", () => {
  const path = ["spec", "containers", "readinessProbe", "successThreshold"]
  const varied = withField(caseWithId("kubelet-cc9ed2"), "pods", { path, value: 2 ** 31 - 1 })
  const played = new Run(situationInput([varied], 1), judging().options)
  while (played.step());
  expect(played.result().verdict).toBe("held")
  expect(played.cases()["kubelet.readiness-follows-probe"].exempted).toEqual({ "endless-timer": 1 })
})

it.each([1, 2, 3, 4, 5, 6])("a volume may stay for a running pod whose claim was removed (seed %i)", (seed) => {
  const { broken } = run(situationInput([caseWithId("protection-5cca88")], seed), judging().options)
  expect(broken?.message).toBeUndefined()
})

it("varies no case with hundreds of pods", () => {
  const isLargeSet = ({ id }) => id === "replica-set-e0dc9f"
  expect(writtenCases().some(isLargeSet)).toBe(true)
  expect(variationGroups(writtenCases()).flat().some(isLargeSet)).toBe(false)
})
