import { describe, expect, it } from "vitest"
import { type Rules, storedRules } from "#model/objects/stored.ts"

const refusedFields = (kind: string, given: object, existing?: object): ReadonlyArray<string> => {
  const { defaulted = (object: object) => object, validate } = storedRules[kind] as Rules<object>
  return validate(defaulted({ metadata: { name: "v1.example.com" }, ...given }) as object, existing).map(
    ({ field }) => field
  )
}

const address = { ip: "192.0.2.1" }
const service = { namespace: "default", name: "api" }
const apiService = { group: "example.com", version: "v1", groupPriorityMinimum: 100, versionPriority: 10, service }
const pem = (type: string): string => btoa(`-----BEGIN ${type}-----\nMAA=\n-----END ${type}-----\n`)
const signing = { request: pem("CERTIFICATE REQUEST"), signerName: "example.com/web", usages: ["client auth"] }
const subjects = [{ kind: "User", user: { name: "*" } }]
const flowOf = (rule: object): object => ({ spec: { priorityLevelConfiguration: { name: "low" }, rules: [rule] } })
const levelOf = (limitResponse: object): object => ({ spec: { type: "Limited", limited: { limitResponse } } })

const cases: Readonly<Record<string, ReadonlyArray<readonly [given: object, ...fields: ReadonlyArray<string>]>>> = {
  Endpoints: [
    [{ subsets: [{ addresses: [address], ports: [{ port: 80 }] }] }],
    [{ subsets: [{ ports: [{ port: 80 }] }] }, "subsets[0]"],
    [{ subsets: [{ notReadyAddresses: [{ ip: "127.0.0.1" }] }] }, "subsets[0].notReadyAddresses[0].ip"],
    [
      { subsets: [{ addresses: [address], ports: [{ name: "a", port: 0 }, { port: 81 }] }] },
      "subsets[0].ports[0].port",
      "subsets[0].ports[1].name"
    ]
  ],
  RuntimeClass: [
    [{ handler: "runsc", overhead: { podFixed: { cpu: "1" } } }],
    [{}, "handler"],
    [{ handler: "a", overhead: { podFixed: { cpu: "-1" } } }, "overhead.limits[cpu]"],
    [{ handler: "a", scheduling: { tolerations: [{ key: "a" }, { key: "a" }] } }, "scheduling.tolerations[1]"]
  ],
  APIService: [
    [{ spec: apiService }],
    [{ spec: { ...apiService, version: "v2", versionPriority: 0 } }, "metadata.name", "spec.versionPriority"],
    [{ spec: { ...apiService, caBundle: "AAAA", insecureSkipTLSVerify: true } }, "spec.insecureSkipTLSVerify"],
    [{ spec: { ...apiService, caBundle: "AAAA", service: undefined } }, "spec.caBundle"]
  ],
  CertificateSigningRequest: [
    [{ spec: signing }],
    [{ spec: { ...signing, request: pem("CERTIFICATE"), signerName: "web" } }, "spec.request", "spec.signerName"],
    [{ spec: { ...signing, usages: ["any", "any", "all"] } }, "spec.usages[2]", "spec.usages[1]"],
    [{ spec: { ...signing, expirationSeconds: 599 } }, "spec.expirationSeconds"]
  ],
  FlowSchema: [
    [flowOf({ subjects, nonResourceRules: [{ verbs: ["get"], nonResourceURLs: ["/", "/healthz/*"] }] })],
    [{ spec: { matchingPrecedence: 1 } }, "spec.matchingPrecedence", "spec.priorityLevelConfiguration.name"],
    [
      flowOf({ subjects: [{ kind: "Group", user: { name: "a" } }] }),
      "spec.rules[0].subjects[0].group",
      "spec.rules[0].subjects[0].user",
      "spec.rules[0]"
    ],
    [
      flowOf({ subjects, resourceRules: [{ verbs: ["*", "get"], apiGroups: [""], resources: ["pods"] }] }),
      "spec.rules[0].resourceRules[0].verbs",
      "spec.rules[0].resourceRules[0].namespaces"
    ]
  ],
  PriorityLevelConfiguration: [
    [levelOf({ type: "Queue", queuing: {} })],
    [levelOf({ type: "Queue" }), "spec.limited.limitResponse.queuing"],
    [levelOf({ type: "Queue", queuing: { queues: 4 } }), "spec.limited.limitResponse.queuing.handSize"],
    [{ spec: { type: "Exempt" } }, "spec.type"]
  ]
}

describe.each(Object.entries(cases))("%s", (kind, rows) => {
  it.each(rows)("is refused in the right fields: %j", (given, ...fields) => {
    expect(refusedFields(kind, given)).toEqual(fields)
  })
})

it("refuses a change of a RuntimeClass's handler", () => {
  expect(refusedFields("RuntimeClass", { handler: "b" }, { handler: "a" })).toEqual(["handler"])
})
