/** Users create, scale, suspend, resume and delete Jobs. */
import * as fc from "fast-check"
import type { OperationOf } from "#model/events/operations.ts"
import type { GivenJob } from "#model/objects/job.ts"
import { plainer, podSpec } from "#harness/generate/pod-spec.ts"
import type { Swarm, Topology } from "#harness/generate/run-input.ts"
import { sendRequest, change, namespace, removal } from "#harness/generate/operations/objects.ts"
import { fields, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"
import { longName } from "#harness/generate/spec-edits.ts"

type GivenJobSpec = NonNullable<GivenJob["spec"]>
type Rules = Pick<GivenJobSpec, "backoffLimitPerIndex" | "maxFailedIndexes" | "podFailurePolicy" | "successPolicy">

export const jobName = fc.constantFrom("batch-0", "batch-0", "batch-0", "batch-1", "batch-1", longName("batch", 61))
const likelihood = 0.25 // ASSUMED: most runs are about long-running workloads

const policies: fc.Arbitrary<Rules> = fc.constantFrom<Rules>({}, {}, {},
  { podFailurePolicy: { rules: [{ action: "FailJob", onExitCodes: { operator: "In", values: [137] } }] } },
  { podFailurePolicy: { rules: [
    { action: "Ignore", onPodConditions: [{ type: "DisruptionTarget", status: "True" }] }] } })
const indexed: fc.Arbitrary<Rules> = fc.constantFrom<Rules>({}, {}, { backoffLimitPerIndex: 1 },
  { backoffLimitPerIndex: 0, maxFailedIndexes: 1 }, { successPolicy: { rules: [{ succeededCount: 1 }] } })

export const jobSpec = (on: Swarm, topology: Topology): fc.Arbitrary<GivenJobSpec> => fc.record({
  completions: fc.constantFrom(undefined, 1, 1, 2, 3, 5), parallelism: fc.constantFrom(undefined, 2, 3, 3),
  isIndexed: fc.boolean(), backoffLimit: fc.constantFrom(undefined, 0, 1, 3),
  activeDeadlineSeconds: fc.constantFrom(undefined, undefined, undefined, 20, 60),
  ttlSecondsAfterFinished: fc.constantFrom(undefined, undefined, undefined, 0, 15, 60),
  podReplacementPolicy: fc.constantFrom(undefined, undefined, "Failed" as const),
  ofAll: policies, ofIndexes: indexed,
  // A Job that runs a server never completes, but it can be suspended or exceed its deadline.
  spec: podSpec(new Set([...on, "program:job"]), topology, "any"), restartPolicy: fc.constantFrom("Never", "OnFailure")
}).map(({ isIndexed, ofAll, ofIndexes, restartPolicy, spec, ...rest }) => {
  const hasIndexes = isIndexed && rest.completions !== undefined
  const definedFields = Object.fromEntries(Object.entries(rest).filter(([, value]) => value !== undefined))
  const rules = hasIndexes ? ofIndexes : ofAll
  const policy = rules.podFailurePolicy === undefined ? restartPolicy : "Never"
  return { ...definedFields, ...(hasIndexes ? { completionMode: "Indexed" } : {}), ...rules,
    template: { spec: { ...spec, restartPolicy: policy } } } as GivenJobSpec
})

const withPlainer = (operation: OperationOf<"job.create">): ReadonlyArray<OperationOf<"job.create">> => {
  const { template, ...rest } = operation.spec
  const { restartPolicy, ...pod } = template.spec!
  const forms: ReadonlyArray<GivenJobSpec> = [
    { template }, ...Object.keys(rest).map((field) =>
      ({ ...Object.fromEntries(Object.entries(rest).filter(([other]) => other !== field)), template })),
    ...plainer(pod).map((spec) => ({ ...rest, template: { spec: { ...spec, restartPolicy: restartPolicy! } } }))
  ]
  return forms.filter((spec) => JSON.stringify(spec).length < JSON.stringify(operation.spec).length)
    .map((spec) => ({ ...operation, spec }))
}

export const jobOperation: OperationKinds<"job.create" | "job.scale" | "job.suspend" | "job.delete"> = {
  "job.create": {
    weight: 3, likelihood,
    generate: ({ on, topology }) => fields("job.create", { name: jobName, spec: jobSpec(on, topology) }),
    act: ({ name, spec }) => sendRequest((client) => client.create("jobs",
      { apiVersion: "batch/v1", kind: "Job", metadata: { name, namespace }, spec })),
    simpler: withPlainer
  },
  "job.scale": {
    weight: 3, needs: "operation:job.create",
    generate: () => fields("job.scale", { name: jobName, parallelism: fc.constantFrom(0, 1, 1, 2, 3, 4) }),
    act: ({ name, parallelism }) => change("jobs", name, (job) => ({ ...job, spec: { ...job.spec, parallelism,
      ...(job.spec.completionMode === "Indexed" ? { completions: parallelism } : {}) } }))
  },
  "job.suspend": {
    weight: 1, needs: "operation:job.create",
    generate: () => fields("job.suspend", { name: jobName, suspend: fc.boolean() }),
    act: ({ name, suspend }) => change("jobs", name, (job) => ({ ...job, spec: { ...job.spec, suspend } }))
  },
  "job.delete": {
    weight: 1, needs: "operation:job.create",
    generate: () => fields("job.delete", { name: jobName, policy: fc.constantFrom("Background", "Foreground",
      "Orphan") }),
    act: ({ name, policy }) => removal("jobs", name, policy)
  }
}
