/** The reporter for JUnit XML. The file has a failure or an error exactly if the exit code is not 0. */
import { properties } from "#properties/all.ts"
import { groupBy } from "#properties/framework/group-by.ts"
import { reasonOf, statusOf } from "#properties/harness/engine/report/claims.ts"
import { reasonsOf } from "#properties/harness/engine/report/conclude.ts"
import { type Case, document } from "#properties/harness/engine/report/junit-xml.ts"
import type { Claim, Concluded, Finding } from "#properties/harness/engine/report/report.ts"
import { plainFindingText } from "#properties/harness/engine/report/text.ts"
import { recordedOnly } from "#properties/recorded-only.ts"

/** A test keeps its class name when its property becomes one of another kind. */
const releasedKinds: ReadonlyMap<string, Claim["kind"]> = new Map([
  ["kubelet.node-registered", "eventually"],
  ["cluster.spec-observed-promptly", "always"],
  ["endpoint-slice.converges-promptly", "always"],
  ["garbage-collector.finalizer-removal-retried", "always"],
  ["kubelet.admission-prompt", "always"],
  ["kubelet.container-started-promptly", "always"],
  ["kubelet.pod-handled-promptly", "always"],
  ["kubelet.sidecar-stopped-promptly", "always"],
  ["kubelet.volumes-mounted-promptly", "always"],
  ["node-group.no-pending-work", "always"],
  ["node-lifecycle.pods-marked-not-ready-promptly", "always"],
  ["node-lifecycle.silent-node-marked-promptly", "always"],
  ["node-lifecycle.stable-leader-clears-taints", "always"],
  ["node-lifecycle.stable-leader-marks-pods-not-ready", "always"],
  ["node-lifecycle.stable-leader-syncs-taints", "always"],
  ["node-lifecycle.stale-taint-removed-promptly", "always"],
  ["node-lifecycle.taints-synced-promptly", "always"],
  ["node-lifecycle.unready-node-tainted-promptly", "always"],
  ["node-lifecycle.untolerated-taint-evicts-promptly", "always"],
  ["replica-set.converges-promptly", "always"],
  ["replica-set.ownership-changed-by-controller", "leadsTo"],
  ["replica-set.ready-pod-becomes-available", "always"],
  ["replication-controller.converges-promptly", "always"],
  ["replication-controller.ownership-changed-by-controller", "leadsTo"],
  ["scheduler.stale-nomination-cleared", "leadsTo"],
  ["scheduler.unschedulable-pod-requeued", "always"],
  ["service-account.converges-promptly", "always"]
])

const builtIn = new Map([...properties, ...recordedOnly].map((property) => [property.id, property]))

const passedCase = ({ id, kind, says, testCase }: Claim): Case => ({
  name: id,
  group: releasedKinds.get(id) ?? kind,
  properties: { says },
  ...testCase
})

const failedCase = (findings: ReadonlyArray<Finding>, { report }: Concluded): Case => {
  const { kind, message, property, says } = findings[0]!
  const claim = report.claims.find(({ id }) => id === property)
  const named =
    report.junit.keepsClass === true && claim !== undefined
      ? passedCase(claim)
      : { name: property, group: kind, properties: { says } }
  const text = findings.map(plainFindingText).join("\n\n")
  return { ...named, outcome: { as: kind === "crash" ? "error" : "failure", message: message.split("\n")[0]!, text } }
}

const unviolatedCase = (claim: Claim, { conclusion, report }: Concluded): Case => {
  const status = statusOf(claim, report.findings)
  if (status === "held") return passedCase(claim)
  if (status === "inconclusive") {
    return { ...passedCase(claim), outcome: { as: "error", message: claim.undecided!, text: "" } }
  }
  if (status === "waived") {
    const waived = report.findings.filter(({ property }) => property === claim.id)
    const text = waived.map(({ message, waiver }) => `${message}: ${waiver}`).join("\n")
    return {
      ...passedCase(claim),
      outcome: { as: "skipped", message: "a waiver or --allow accepts every violation", text }
    }
  }
  const isRequired = conclusion.reasons.some((reason) => reason.claim === claim.id)
  return { ...passedCase(claim), outcome: { as: isRequired ? "error" : "skipped", message: reasonOf(claim), text: "" } }
}

const conclusiveCase = ({ conclusion, report }: Concluded): Case => {
  const reasons = reasonsOf(conclusion)
  if (reasons.length === 0) return report.junit.conclusive
  return { ...report.junit.conclusive, outcome: { as: "error", message: reasons[0]!, text: reasons.join("\n") } }
}

/** A merged property keeps the tests of its former ids, so that their history in a CI system goes on. */
const withAliases = (testCase: Case): ReadonlyArray<Case> => [
  testCase,
  ...(builtIn.get(testCase.name)?.aliases ?? []).map((name) => ({
    ...testCase,
    name,
    group: releasedKinds.get(name) ?? builtIn.get(testCase.name)!.kind,
    properties: { aliasOf: testCase.name },
    // One violation stays one failure.
    ...(testCase.outcome && { outcome: { as: "skipped" as const, message: `see ${testCase.name}`, text: "" } })
  }))
]

export const junitOf = (concluded: Concluded): string => {
  const { claims, findings, junit, statistics } = concluded.report
  const violated = groupBy(
    findings.filter(({ waiver }) => waiver === undefined),
    ({ property }) => property
  )
  const cases = [
    ...[...violated.values()].map((group) => failedCase(group, concluded)),
    ...claims.filter(({ id }) => !violated.has(id)).map((claim) => unviolatedCase(claim, concluded)),
    conclusiveCase(concluded)
  ]
  return document(
    junit.suite,
    cases.flatMap(withAliases),
    statistics.wall_ms === undefined ? undefined : (statistics.wall_ms / 1000).toFixed(3)
  )
}
