import { expect, it } from "vitest"
import { History } from "#properties/framework/history.ts"
import { externalActor } from "#properties/framework/history/clients.ts"
import { FailedWrites } from "#properties/known-defects/causes/failed-writes.ts"
import { evictionAbandoned } from "#properties/known-defects/eviction-abandoned.ts"
import { oldJobKept } from "#properties/known-defects/old-job-kept.ts"
import { undeletedPodNotReady } from "#properties/known-defects/undeleted-pod-not-ready.ts"
import { Commits, lined } from "#properties/testing/history.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"

const pod = (status) => ({
  kind: "Pod",
  metadata: { namespace: "default", name: "web", uid: "p", ownerReferences: [{ uid: "j", controller: true }] },
  spec: {},
  status: { conditions: [{ type: "Ready", status }] }
})
const job = (ready) => ({
  kind: "Job",
  metadata: { namespace: "default", name: "work", uid: "j" },
  status: { active: 2, ready }
})

const explains = (defect, { codes, key = "default/web", podReady = "True", ready = 1 }) => {
  const commits = new Commits()
  const history = new History()
  history.part(FailedWrites)
  const deletions = codes.flatMap((code) => [
    [1, externalActor, { type: "request.sent", verb: "delete", resource: "pods", key }],
    [1, externalActor, code === "lost" ? { type: "request.outcomeUnknown" } : { type: "request.answered", code }]
  ])
  const lines = lined([commits.put(0, "pods", pod(podReady)), ...deletions, commits.put(2, "jobs", job(ready))])
  for (const line of lines) history.onEvent(line)
  history.asOf(lines.at(-1))
  return defect.cause({ id: defect.breaks[0], objects: [{ uid: "p" }, { uid: "j" }], line: lines.at(-1) }, history)
}

it("an eviction counts as abandoned only after five failures for that pod", () => {
  const five = [500, 500, 500, 500, 500]
  expect(explains(evictionAbandoned, { codes: five })).toBe(true)
  expectNearMiss("eviction-abandoned", explains(evictionAbandoned, { codes: five.slice(1) })).toBe(false)
  expect(explains(evictionAbandoned, { codes: five, key: "default/other" })).toBe(false)
})

it("a low count of ready pods is explained only by the failed deletion of a ready pod", () => {
  expect(explains(undeletedPodNotReady, { codes: [500] })).toBe(true)
  expect(explains(undeletedPodNotReady, { codes: ["lost"] })).toBe(true)
  expect(explains(undeletedPodNotReady, { codes: ["lost"], key: "default/other" })).toBe(false)
  expectNearMiss("undeleted-pod-not-ready", explains(undeletedPodNotReady, { codes: [200] })).toBe(false)
  expect(explains(undeletedPodNotReady, { codes: [500], podReady: "False" })).toBe(false)
  expect(explains(undeletedPodNotReady, { codes: [500], ready: 3 })).toBe(false)
})

it("an old Job may stay only after its deletion has failed, and until its CronJob changes", () => {
  const mayStay = (code, isChanged) => {
    const commits = new Commits()
    const history = new History()
    history.part(FailedWrites)
    const cronJob = {
      kind: "CronJob",
      metadata: { namespace: "default", name: "tick", uid: "c" },
      spec: {},
      status: {}
    }
    const metadata = { ...job(0).metadata, ownerReferences: [{ uid: "c", controller: true }] }
    const lines = lined([
      commits.put(0, "cronjobs", cronJob),
      commits.put(0, "jobs", { ...job(0), metadata }),
      [1, externalActor, { type: "request.sent", verb: "delete", resource: "jobs", key: "default/work" }],
      [1, externalActor, { type: "request.answered", code }],
      ...(isChanged ? [commits.put(2, "cronjobs", cronJob)] : [])
    ])
    for (const line of lines) history.onEvent(line)
    history.asOf(lines.at(-1))
    return oldJobKept.cause({ id: oldJobKept.breaks[0], objects: [{ uid: "c" }] }, history)
  }
  expectNearMiss("old-job-kept", [mayStay(500, false), mayStay(409, false), mayStay(500, true)]).toEqual([
    true,
    false,
    false
  ])
})
