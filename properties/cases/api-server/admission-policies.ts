/** Source: apiserver pkg/admission/plugin/policy, v1.36. Each policy applies only to its case's namespace. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { create, type Fields, invalid, named, patch, remove, type Steps } from "#harness/generate/sessions/steps.ts"
import { later } from "#properties/cases/api-server/objects.ts"
import { caseId, type Situation } from "#properties/cases/case.ts"
import { counted, own } from "#properties/cases/objects.ts"

const policyName = own("policy")

const matching = (operations: ReadonlyArray<string>, resource = "configmaps"): Fields => ({
  namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": caseId } },
  objectSelector: { matchLabels: { checked: "true" } },
  resourceRules: [{ apiGroups: [""], apiVersions: ["v1"], operations, resources: [resource] }]
})

const policy = (kind: "mutating" | "validating", spec: Fields, binding: Fields = {}): Steps => [
  create(`${kind}admissionpolicies`, named(policyName, { spec: { matchConstraints: matching(["CREATE"]), ...spec } })),
  create(`${kind}admissionpolicybindings`, named(policyName, { spec: { policyName, ...binding } }))
]
const validating = (spec: Fields, binding: Fields = {}): Steps =>
  policy("validating", spec, { validationActions: ["Deny"], ...binding })
const mutating = (mutation: Fields): Steps => policy("mutating", { reinvocationPolicy: "Never", mutations: [mutation] })

const map = (name: string, data: Fields): SessionStep =>
  create("configmaps", named(name, { data }, { labels: { checked: "true" } }))
const admitted = (count: number, data?: Fields): NonNullable<Situation["ends"]> =>
  counted("configmaps", count, { metadata: { labels: { checked: "true" } }, ...(data && { data }) })
const isSmall = { validations: [{ expression: "object.data.size == 'small'" }] }
const [small, large] = [map("small", { size: "small" }), map("large", { size: "large" })]

export const admissionPolicies: ReadonlyArray<Situation> = [
  {
    name: "A validating policy denies only the selected objects that fail it",
    given: [
      ...validating({
        variables: [{ name: "size", expression: "object.data.size" }],
        validations: [{ expression: "variables.size == 'small'", messageExpression: "'too ' + variables.size" }]
      }),
      later(small),
      invalid(large),
      create("configmaps", named("unselected", { data: { size: "large" } }))
    ],
    ends: admitted(1)
  },
  {
    name: "A binding that only warns denies nothing",
    given: [...validating(isSmall, { validationActions: ["Warn"] }), later(large)],
    ends: admitted(1)
  },
  ...["Fail", "Ignore"].map((failurePolicy) => ({
    name: `An expression that cannot be evaluated follows the failure policy ${failurePolicy}`,
    given: [
      ...validating({ ...isSmall, failurePolicy }),
      later(failurePolicy === "Fail" ? invalid(map("other", { other: "" })) : map("other", { other: "" }))
    ],
    ends: admitted(failurePolicy === "Fail" ? 0 : 1)
  })),
  {
    name: "A policy skips an object that fails its match condition",
    given: [
      ...validating({ ...isSmall, matchConditions: [{ name: "new", expression: "object.metadata.name != 'old'" }] }),
      later(map("old", { size: "large" })),
      invalid(large)
    ],
    ends: admitted(1)
  },
  {
    name: "A policy reads its parameters, and denies without them",
    given: [
      ...validating(
        {
          paramKind: { apiVersion: "v1", kind: "ConfigMap" },
          validations: [{ expression: "object.data.size == params.data.size" }]
        },
        { paramRef: { name: "parameters", parameterNotFoundAction: "Deny" } }
      ),
      later(invalid(large)),
      create("configmaps", named("parameters", { data: { size: "large" } })),
      later(large),
      invalid(small)
    ],
    ends: admitted(1, { size: "large" })
  },
  {
    name: "A policy sees the old object of an update and of a deletion",
    given: [
      ...validating({
        matchConstraints: matching(["UPDATE", "DELETE"]),
        validations: [{ expression: "oldObject.data.size == 'small'" }]
      }),
      later(small),
      patch("configmaps", "small", { data: { size: "large" } }),
      invalid(patch("configmaps", "small", { data: { size: "small" } })),
      invalid(remove("configmaps", "small"))
    ],
    ends: admitted(1, { size: "large" })
  },
  {
    name: "An update that a policy admits must still be valid",
    given: [
      ...validating({ matchConstraints: matching(["UPDATE"], "services"), validations: [{ expression: "true" }] }),
      later(create("services", named("web", { spec: { ports: [{ port: 80 }] } }, { labels: { checked: "true" } }))),
      invalid(patch("services", "web", { spec: { ports: [{ port: 0 }] } })),
      patch("services", "web", { spec: { ports: [{ port: 81 }] } })
    ],
    ends: counted("services", 1, { spec: { ports: [{ port: 81 }] } })
  },
  {
    name: "A mutating policy applies a JSON patch",
    given: [
      ...mutating({
        patchType: "JSONPatch",
        jsonPatch: { expression: "[JSONPatch{op: 'add', path: '/data/added', value: 'yes'}]" }
      }),
      later(small)
    ],
    ends: admitted(1, { size: "small", added: "yes" })
  },
  {
    name: "A mutating policy applies a configuration",
    given: [
      ...mutating({
        patchType: "ApplyConfiguration",
        applyConfiguration: { expression: "Object{data: {'added': object.data.size}}" }
      }),
      later(small)
    ],
    ends: admitted(1, { size: "small", added: "small" })
  }
]
