/** The suites of the components that only answer requests, as data. */
import { stepsWith } from "#model/steps/requirements.ts"
import { requirements as storeProperties } from "#properties/kubernetes/etcd/store.ts"
import { etcdProfile } from "#properties/kubernetes/etcd/store/etcd-profile.ts"
import { caseId } from "#properties/cases/case.ts"
import { apiServer, protocolCases } from "#properties/cases/protocol.ts"
import { type Check, type ProtocolCase, requirementsOfChecks } from "#properties/cases/protocol/case.ts"
import { type StoreSituation, storeSituations } from "#properties/cases/store.ts"
import type { ServerCaseSpec, Specification } from "#harness/spec/shape.ts"
import { unwrapped } from "#harness/spec/text.ts"

const sentenceOf = (check: Check): string => {
  if (!("request" in check)) return `Read ${check.count} more of the watch's events.`
  const path = check.request.path
    .replaceAll(caseId, "NAMESPACE")
    .replaceAll(/\{\{(\w+)\.[\w.]*?(\w+)\}\}/g, "<$2 of $1>")
  return `\`${check.request.method} ${path}\` gets ${check.code}.`
}

const protocolSpec = (one: ProtocolCase): ServerCaseSpec => {
  const { checks, group, id, name } = one
  const data = JSON.parse(JSON.stringify(checks).replaceAll(caseId, id)) as NonNullable<ServerCaseSpec["checks"]>
  const requirements = requirementsOfChecks(one)
  return { id, name, group, steps: stepsWith(requirements), requirements, does: checks.map(sentenceOf), checks: data }
}

const storeSpec = ({ checks, does, group, id, name, since }: StoreSituation): ServerCaseSpec => ({
  id,
  name,
  group,
  steps: stepsWith(checks),
  requirements: checks,
  ...(since !== undefined && { since }),
  does: does.map(unwrapped)
})

export const serverSuiteSpecs = (): Specification["serverSuites"] => ({
  [apiServer]: { cases: protocolCases.map(protocolSpec), properties: [] },
  etcd: {
    cases: storeSituations.map(storeSpec),
    properties: storeProperties.map((property) => ({
      id: property.id,
      says: property.says,
      isOptional: etcdProfile.requirements.includes(property)
    }))
  }
})
