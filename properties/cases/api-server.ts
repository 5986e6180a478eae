/**
 * Cases of the API server's admission and of its other decisions about a request. It cannot be replaced alone, so it
 * has no suite. A campaign plays these cases, and a test checks their outcomes on the simulator.
 */
import { admissionPlugins } from "#properties/cases/api-server/admission-plugins.ts"
import { admissionPolicies } from "#properties/cases/api-server/admission-policies.ts"
import { authorization } from "#properties/cases/api-server/authorization.ts"
import { customResources } from "#properties/cases/api-server/custom-resources.ts"
import { podSecurity } from "#properties/cases/api-server/pod-security.ts"
import { writes } from "#properties/cases/api-server/writes.ts"
import type { Case } from "#properties/cases/case.ts"
import { idOf } from "#properties/cases/ids.ts"

export const requestsGroup = "requests"

const groups = [admissionPlugins, admissionPolicies, authorization, customResources, podSecurity, writes]

export const apiServerCases = (): ReadonlyArray<Case> =>
  groups.flat().map((situation) => ({
    ...situation,
    id: idOf("api-server", situation.name),
    // Of the components that a case can name, only etcd has no suite.
    component: "etcd",
    topic: "api-server",
    group: requestsGroup,
    feature: requestsGroup,
    change_ms: 0
  }))
