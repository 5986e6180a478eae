/**
 * Compares the simulated API server and its etcd with a real kube-apiserver 1.36.3, over HTTP. Every recorded request
 * gets the same response (code, reason, causes and object), or its difference is explained here.
 */
import { describe, expect, it } from "vitest"
import { play, type Verdict } from "#harness/dev/fidelity/replay-requests.ts"
import { answers, audited } from "#harness/dev/fidelity/recorded-requests.ts"
import { agrees } from "#harness/dev/fidelity/report.ts"
import { resources } from "#model/kinds.ts"
import { fullAuditLogs } from "#traces/fixtures/real.ts"

/** By path suffix and client: why the simulated server may diverge. */
const explained: ReadonlyArray<{ readonly path: string; readonly why: string; readonly because: string }> = [{
  path: "/apis/apps/v1/namespaces/default/replicasets/or-d5579844f", why: "generic-garbage-collector",
  because: "Kubernetes takes the last finalizer in one step and removes the object in another, "
    + "on no condition: a status that was written in between was lost. "
    + "The log has it before; ours refuses, as the condition was no longer true."
}, {
  path: "/api/v1/namespaces/foo/secrets", why: "namespace-controller",
  because: "An audit log does not say what was in a Secret, nor how many there were."
}, {
  path: "/api/v1/namespaces/foo/endpoints/web", why: "endpoint-controller",
  because: "kube-apiserver deletes the Endpoints of a Service with the Service, and the simulated server does not."
}]
const isExplained = ({ recorded }: Verdict): boolean =>
  explained.some(({ path, why }) => recorded.path.startsWith(path) && recorded.why.endsWith(why))

/** No node of a recorded cluster had a storage driver. */
const unasked: ReadonlyArray<string> = ["csinodes"]
/** Only the cluster's own components made requests for these. */
const onlyInLogs: ReadonlyArray<string> = ["ipaddresses", "servicecidrs"]

const isDescription = (difference: string): boolean => /^columnDefinitions\[\d+\]\.description/.test(difference)
const isAnnotation = (difference: string): boolean => difference.includes("deprecated.daemonset.template.generation")
/** The known differences from the recorded answers, and how many requests have each. */
const known: ReadonlyArray<readonly [cause: string, count: number, has: (verdict: Verdict) => boolean]> = [
  ["The columns of a Table have no descriptions", 27, ({ differs }) => differs.every(isDescription)],
  ["The metadata of a DaemonSet keeps the annotation of its template's generation, also in a Table", 2,
    ({ differs }) => differs.some(isAnnotation) && differs.every((one) => isAnnotation(one) || isDescription(one))],
  ["An unknown group gets a Status instead of text", 1, ({ recorded }) => recorded.why === "an unknown group"]
]

const describeVerdict = ({ differs, recorded }: Verdict): string =>
  `${recorded.method} ${recorded.path} (${recorded.why}): ${differs[0]}`
const unexplained = (verdicts: ReadonlyArray<Verdict>): ReadonlyArray<string> =>
  verdicts.filter((one) => !agrees(one) && !isExplained(one)).map(describeVerdict)

describe("the simulated API server responds like a real one", () => {
  it("to 3,245 requests over all kinds", async () => {
    const verdicts = await play(answers())
    const differing = verdicts.filter((one) => !agrees(one))
    expect(verdicts).toHaveLength(3_245)
    expect(differing.filter((one) => !known.some(([, , has]) => has(one))).map(describeVerdict)).toEqual([])
    for (const [cause, count, has] of known) expect(differing.filter(has).length, cause).toBe(count)
    for (const resource of resources) {
      expect(verdicts.filter((one) => one.resource === resource).length, resource)
        .toBeGreaterThan([...onlyInLogs, ...unasked].includes(resource) ? -1 : 75)
    }
  })
  it("to the writes of twelve scenarios", async () => {
    const verdicts: Array<Verdict> = []
    for (const file of fullAuditLogs) verdicts.push(...await play(audited(file)))
    expect(unexplained(verdicts)).toEqual([])
    expect(verdicts.filter((one) => !agrees(one)).length).toBeLessThanOrEqual(explained.length)
    expect(verdicts.length).toBeGreaterThan(1_700)
    for (const resource of onlyInLogs) {
      expect(verdicts.filter((one) => one.resource === resource).length, resource).toBeGreaterThan(10)
    }
  })
})

it("detects a response that differs", async () => {
  const recorded = {
    at_ms: Date.UTC(2026, 0, 1), why: "made up", method: "POST", path: "/api/v1/namespaces", type: "", accept: "",
    body: { apiVersion: "v1", kind: "Namespace", metadata: { name: "here" } }, code: 201, warning: "", by: "",
    answer: { apiVersion: "v1", kind: "Namespace", metadata: {
      name: "here", uid: "12345678-0000-0000-0000-000000000000",
      creationTimestamp: "2026-01-01T00:00:00Z", labels: { "kubernetes.io/metadata.name": "here" } },
    spec: { finalizers: ["kubernetes"] }, status: { phase: "Active" } }
  }
  const verdict = async (changed: object) => (await play([{ ...recorded, ...changed }]))[0]!.differs
  expect(await verdict({})).toEqual([])
  expect(await verdict({ code: 409 })).toHaveLength(1)
  expect((await verdict({ answer: { ...recorded.answer, spec: {} } }))[0]).toContain("spec.finalizers")
  expect((await verdict({ answer: { ...recorded.answer, metadata: { ...recorded.answer.metadata,
    creationTimestamp: "2026-01-01T00:00:09Z" } } }))[0]).toContain("metadata.creationTimestamp")
})
