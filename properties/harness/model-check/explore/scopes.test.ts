/** The properties of each scope hold, and its numbers of states and transitions are as expected. */
import { describe, expect, it } from "vitest"
import { scopes } from "#model/cluster.ts"
import { cronJobConcurrency } from "#model/cluster/cron-job-concurrency.ts"
import { garbageCollection } from "#model/cluster/garbage-collection.ts"
import { leaderElection } from "#model/cluster/leader-election.ts"
import { jobTracking } from "#model/cluster/job-tracking.ts"
import { machinePower } from "#model/cluster/machine-power.ts"
import { nodeReplacement } from "#model/cluster/node-replacement.ts"
import { podProbing } from "#model/cluster/pod-probing.ts"
import { podTermination } from "#model/cluster/pod-termination.ts"
import { preemption } from "#model/cluster/preemption.ts"
import { raftElection } from "#model/cluster/raft-election.ts"
import type { Component, View } from "#model/cluster/scope.ts"
import { serviceEndpoints } from "#model/cluster/service-endpoints.ts"
import { statefulSetIdentity } from "#model/cluster/stateful-set-identity.ts"
import { volumeAttachment } from "#model/cluster/volume-attachment.ts"
import { search } from "#harness/model-check/explore.ts"
import { xstateSearch } from "#properties/testing/xstate-search.ts"

/** If these numbers change, the model allows something else. Find out what before updating them. */
const counts: Readonly<Record<string, readonly [states: number, transitions: number, cut: number]>> = {
  "pod-termination-server": [387, 1_231, 0],
  "pod-termination-stubborn": [387, 1_216, 0],
  "machine-power": [844, 3_373, 0],
  "pod-probing": [1_933, 6_085, 0],
  "service-endpoints": [944, 3_240, 0],
  "garbage-collection": [11_933, 51_100, 0],
  "volume-attachment": [763, 2_459, 0],
  "job-tracking": [6_456, 12_464, 0],
  "cron-job-forbid": [4_041, 11_670, 0],
  "cron-job-replace": [7_534, 23_036, 0],
  "stateful-set-ordered": [12_012, 39_836, 0],
  "stateful-set-parallel": [16_014, 55_349, 0],
  "preemption": [8_117, 29_258, 0],
  "node-replacement": [13_417, 49_807, 0],
  "leader-election": [1_067_351, 4_232_223, 1_312_785],
  "raft-election": [2_007_520, 13_161_010, 1_388_051]
}

describe("every property of a scope holds", () => {
  it.each(scopes.map((scope) => [scope.name, scope] as const))("%s", (name, scope) => {
    const report = search(scope)
    expect(report.verdicts.filter(({ verdict }) => verdict !== "holds")).toEqual([])
    expect([report.states, report.transitions, report.cut]).toEqual(counts[name])
  })
})

describe("the ids of a scope's properties", () => {
  it.each(scopes)("$name labels exactly its properties, each with a different id", (scope) => {
    expect(Object.keys(scope.labels)).toEqual(Object.keys({ ...scope.always, ...scope.sometimes, ...scope.leadsTo }))
    const ids = Object.values(scope.labels).map(({ id }) => id)
    expect([...new Set(ids)].filter((id) => /^[a-z-]+\.[a-z-]+$/.test(id))).toEqual(ids)
  })
  it("are in the verdicts, and default to the sentence", () => {
    const scope = podTermination({ program: "stubborn", crashes: 0, losses: 0 })
    const sentence = "the object is removed only after its container has stopped"
    expect(search(scope).verdicts[0]).toMatchObject({ id: "pod-termination.removed-after-stop", sentence })
    expect(search({ ...scope, labels: undefined }).verdicts[0]).toMatchObject({ id: sentence, says: sentence })
  })
})

describe("the tabulated search agrees with XState's on the scopes", () => {
  const members = ["m0", "m1", "m2"]
  it.each([
    podTermination({ program: "stubborn", crashes: 1, losses: 1 }),
    serviceEndpoints({ changes: 2, restarts: 1, reboots: 1, refusals: 1 }),
    garbageCollection({ crashes: 0, losses: 1 }),
    preemption({ preemptors: ["p", "q"], losses: 0 }),
    raftElection({ members, candidates: ["m0"], term_max: 1, crashes: 1, losses: 1, duplicates: 1 }),
    leaderElection({ candidates: ["a", "b"], leaseDuration_ms: 20_000, revision_max: 1, crashes: 0, losses: 0 })
  ])("$says", (scope) => {
    const { states, transitions, cut } = search(scope)
    expect({ states, transitions, cut }).toEqual(xstateSearch(scope))
  })
})

describe("a scope detects", () => {
  it("that client-go's 15 s lease lets two candidates lead at once if a response takes the whole timeout", () => {
    const report = search(leaderElection({ candidates: ["a", "b"], leaseDuration_ms: 15_000, revision_max: 2,
      crashes: 0, losses: 0 }))
    const broken = report.verdicts.find(({ verdict }) => verdict === "broken")!
    expect(broken.sentence).toBe("at most one candidate leads")
    expect(broken.counterexample!.prefix.map(({ action }) => action.split(" (")[0])).toEqual([
      "candidate a: write.sent", "delivered: writes of a object.created", "5000 ms pass",
      "delivered: answers to a write.accepted", "5000 ms pass", "5000 ms pass", "candidate b: write.sent",
      "delivered: writes of b object.updated", "delivered: answers to b write.accepted"])
  })
  it("a kube-proxy that resumes its watch after a restart, without a list", () => {
    const scope = serviceEndpoints({ changes: 1, restarts: 1, reboots: 0, refusals: 0 })
    const { then: _, ...crash } = scope.faults!.crashes!["kube-proxy"]!
    const report = search({ ...scope, faults: { crashes: { "kube-proxy": crash } } })
    expect(report.verdicts.filter(({ kind, verdict }) => kind === "leadsTo" && verdict === "broken")
      .map(({ sentence }) => sentence)).toEqual(["a node's rules come to be those of the last change"])
  })
  it("a Job controller that counts a pod whose finalizer it has not removed", () => {
    const scope = jobTracking({ failures: 1, crashes: 0 })
    const status = scope.components["status"]!
    const hasty: Component = { ...status, does: (view) => status.does!(view).map((localStep) =>
      localStep.event.type !== "status.counted" ? localStep : { ...localStep, if: () => true }) }
    const report = search({ ...scope, components: { ...scope.components, status: hasty } })
    expect(report.verdicts.filter(({ verdict }) => verdict === "broken").map(({ sentence }) => sentence))
      .toContain("no failure is counted twice")
  })
  it("a controller that detaches a volume without checking whether it is in use", () => {
    const scope = volumeAttachment({ moves: 1, deaths: 0 })
    const cluster = scope.components["cluster"]!
    const hasty: Component = { ...cluster, does: (view) => [...cluster.does!(view), {
      event: { type: "node.detached", node: "a" },
      if: (at) => at("cluster").context.pod === "b" && at("cluster").context.a.isAttached }] }
    const report = search({ ...scope, components: { ...scope.components, cluster: hasty } })
    expect(report.verdicts.filter(({ verdict }) => verdict === "broken").map(({ sentence }) => sentence))
      .toContain("no node loses a volume that it has mounted")
  })
  it.each([
    ["a StatefulSet controller that may force a deletion", "stateful-set-identity.at-most-one-pod",
      statefulSetIdentity({ policy: "OrderedReady", failures: 0, crashes: 0, losses: 0, without: "isGraceful" })],
    ["a CronJob controller that ignores Forbid", "cron-job-concurrency.jobs-do-not-overlap",
      cronJobConcurrency({ policy: "Forbid", crashes: 0, isPrompt: true, without: "respectsForbid" })],
    ["a CronJob controller that keeps the Job that it replaces", "cron-job-concurrency.jobs-do-not-overlap",
      cronJobConcurrency({ policy: "Replace", crashes: 0, isPrompt: true, without: "respectsReplace" })],
    ["that Forbid does not hold if a sync is not recorded in time", "cron-job-concurrency.jobs-do-not-overlap",
      cronJobConcurrency({ policy: "Forbid", crashes: 0, isPrompt: false })]
  ])("%s", (_, id, scope) => {
    expect(search(scope).verdicts.filter(({ verdict }) => verdict === "broken")).toMatchObject([{ id }])
  })
  it("that a hung machine is never reset", () => {
    const scope = machinePower({ failures: 1 })
    const machine = scope.components["machine"]!
    const alone: Component = { ...machine, does: (view) => machine.does!(view).filter(({ event }) =>
      event.type !== "machine.reset") }
    const report = search({ ...scope, components: { ...scope.components, machine: alone } })
    expect(report.verdicts.filter(({ kind, verdict }) => kind === "leadsTo" && verdict === "broken")
      .map(({ sentence }) => sentence)).toEqual(["a machine that is wanted comes to serve, whatever failed"])
  })
  it("an autoscaler that forgets its request for machines when it gets no response", () => {
    const scope = nodeReplacement({ pods: 1, deaths: 0, losses: 1, crashes: 0 })
    const autoscaler = scope.components["autoscaler"]!
    const forgetful: Component = { ...autoscaler, does: (view) => [...autoscaler.does!(view),
      { event: { type: "nodeGroup.asked", size: 3, by: 1, pods: 1 }, if: (at) =>
        at("group").context.size === 2 && at("cluster").context.nodes < at("cluster").context.pods }] }
    const report = search({ ...scope, components: { ...scope.components, autoscaler: forgetful } })
    expect(report.verdicts.filter(({ verdict }) => verdict === "broken").map(({ sentence }) => sentence))
      .toContain("no more machines are wanted than there are pods")
  })
  it("a kubelet that deletes the pod before it has checked the container", () => {
    const scope = podTermination({ program: "server", crashes: 0, losses: 0 })
    const worker = scope.components["worker"]!
    const report = search({ ...scope, components: { ...scope.components, worker: { ...worker,
      does: (view) => worker.does!(view).map(({ event }) => ({ event })) } } })
    expect(report.verdicts.filter(({ verdict }) => verdict === "broken").map(({ sentence }) => sentence)).toEqual([
      "no container of a finished worker runs"])
  })
  it("a kubelet that restarts a container before its previous run has ended", () => {
    const scope = podProbing({ crashes: 0 })
    const next = scope.components["next"]!
    const hasty: Component = { ...next, does: (view) => next.does!(view).map(({ event }) => ({ event })) }
    const report = search({ ...scope, components: { ...scope.components, next: hasty } })
    expect(report.verdicts.filter(({ verdict }) => verdict === "broken").map(({ sentence }) => sentence))
      .toContain("two runs of a container are never up at once")
  })
  it("a garbage collector that starts before its informers have synced", () => {
    const scope = garbageCollection({ crashes: 1, losses: 0 })
    const release = scope.components["release"]!
    const hasListed = ({ context, state }: View): View =>
      ({ state, context: context.as === "unlisted" ? { as: "absent" } : context })
    const hasty: Component = { ...release, does: (view) => release.does!(view).map((localStep) => ({ ...localStep,
      if: (at) => localStep.if!(Object.assign((name: string) => hasListed(at(name)), { underWay: at.underWay })) })) }
    const report = search({ ...scope, components: { ...scope.components, release: hasty } })
    expect(report.verdicts.filter(({ verdict }) => verdict === "broken").map(({ sentence }) => sentence)).toEqual([
      "an owner goes after a dependent that was there before"])
  })
})
