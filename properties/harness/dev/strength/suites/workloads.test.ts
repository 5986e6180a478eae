/** Bugs that are planted in the simulator's workload controllers, each with the case that must find it. */
import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { noBackOff } from "#impl/controllers/job/back-off.ts"
import { writesOf } from "#impl/controllers/job/writes.ts"
import { checksFromOutside, playTogether } from "#harness/dev/strength/simulated-suite.ts"
import { withClient } from "#harness/bugs/generic-defects.ts"
import { casesOf } from "#properties/cases/suites.ts"
import { quotaOf } from "#properties/cases/components/shared/workloads.ts"
import { outcomeProperties } from "#properties/outcome.ts"

const caseNamed = (component, name) => casesOf(component).find((one) => one.name === name)

/** Checks only this property, as it is checked for an external program. */
const violates = (id, one, parts = {}) => {
  const checks = checksFromOutside(one.component)
  const properties = [...new Set([...checks.properties, ...outcomeProperties])].filter((property) => property.id === id)
  expect(properties).toHaveLength(1)
  return playTogether([one], 1, { ...checks, properties, parts }).violations.some((violation) => violation.id === id)
}

const expectFound = (id, one, parts) => expect([violates(id, one), violates(id, one, parts)]).toEqual([false, true])

describe("a Deployment controller that does not shorten the name of a ReplicaSet", () => {
  const one = caseNamed("deployment-controller", "A Deployment has a name of 253 characters")
  const withLongName = ({ metadata, ...set }) => {
    const name = `${metadata.ownerReferences[0].name}-${metadata.labels["pod-template-hash"]}`
    return { ...set, metadata: { ...metadata, name } }
  }
  const parts = withClient(one.component, (client) => ({
    ...client,
    create: (resource, object) => client.create(resource, resource === "replicasets" ? withLongName(object) : object)
  }))

  it("misses the outcome", () => expectFound("case.end-state-reached", one, parts))

  it("is excused neither by its own condition nor by a quota", () => {
    expectFound("deployment.converges", { ...one, given: [quotaOf({ pods: "9" }), ...one.given] }, parts)
  })
})

it("a DaemonSet's status stays due while its pods are refused", () => {
  const one = caseNamed("daemonset-controller", "A DaemonSet reports its status while admission refuses all its pods")
  const parts = withClient(one.component, (client) => ({
    ...client,
    updateStatus: (resource, set) =>
      set.status.currentNumberScheduled > 0 ? client.updateStatus(resource, set) : Effect.succeed(set)
  }))
  expectFound("daemon-set.generation-observed", one, parts)
})

it.each(["Deleted pods lengthen the back-off", "Ignored failures lengthen the back-off"])(
  "a Job controller that forgets its failures at the next sync violates the rules in: %s",
  (name) => {
    const writes = (job, tally, backOff, now_ms) =>
      writesOf(job, tally, tally.newlyFailed.length > 0 ? backOff : noBackOff, now_ms)
    expectFound("job.backoff-respected", caseNamed("job-controller", name), { job: { writes } })
  }
)

it("a CronJob must record the success of a Job that it has never listed", () => {
  const one = caseNamed("cronjob-controller", "The success of a Job that a user has started is recorded")
  const parts = withClient(one.component, (client) => ({ ...client, updateStatus: (_, cron) => Effect.succeed(cron) }))
  expectFound("cron-job.history-limited", one, parts)
})
