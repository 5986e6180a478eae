/** The wrong writes that the workload controllers try. */
import { patched } from "#model/composition/requests.ts"
import * as daemonSetRules from "#model/controllers/daemon-set/writes.ts"
import * as deploymentRules from "#model/controllers/deployment/decision.ts"
import type { View as DeploymentView, Write as DeploymentWrite } from "#model/controllers/deployment/view.ts"
import * as jobRules from "#model/controllers/job/decision.ts"
import type { View as JobView, Write as JobWrite } from "#model/controllers/job/view.ts"
import * as replicaSetRules from "#model/controllers/replica-set/decision.ts"
import type { View as ReplicaSetView, Write as ReplicaSetWrite } from "#model/controllers/replica-set/rules.ts"
import * as statefulSetRules from "#model/controllers/stateful-set/writes.ts"
import {
  withOtherImage,
  withoutOwner,
  wrongCounts,
  wrongPods
} from "#model/composition/guard-scopes/neighbours/fields.ts"
import type { Neighbours } from "#model/composition/guard-scopes/widening.ts"
import { podOf } from "#model/composition/new-objects.ts"
import type { StatefulSet } from "#model/objects/stateful-set.ts"

export const deployment: Neighbours<DeploymentView, DeploymentWrite> = {
  specification: deploymentRules.specification,
  *inView({ sets }) {
    for (const before of sets) {
      yield { type: "set.deleted", set: before }
      const sizes = [before.spec.replicas - 1, before.spec.replicas + 1].filter((size) => size >= 0)
      for (const replicas of sizes) yield { type: "set.scaled", before, set: patched(before, { spec: { replicas } }) }
    }
  },
  *ofWrite(write) {
    if (write.type === "status.written") {
      for (const status of wrongCounts(write.after.status)) yield { ...write, after: { ...write.after, status } }
      yield { ...write, after: patched(write.after, { status: { conditions: [] } }) }
      return
    }
    const { set } = write
    yield { ...write, set: withoutOwner(set) }
    yield { ...write, set: patched(set, { spec: { replicas: set.spec.replicas + 1 } }) }
    yield { ...write, set: patched(set, { spec: { template: withOtherImage(set.spec.template) } }) }
  }
}

export const replicaSet: Neighbours<ReplicaSetView, ReplicaSetWrite> = {
  specification: replicaSetRules.specification,
  *inView({ cached: { owner, pods } }) {
    yield { type: "pod.created", pod: podOf(owner) }
    for (const pod of pods) yield { type: "pod.deleted", pod, previous: pod }
  },
  *ofWrite(write) {
    if (write.type === "pod.created") for (const pod of wrongPods(write.pod)) yield { ...write, pod }
    if (write.type !== "status.written") return
    for (const status of wrongCounts(write.owner.status)) yield { ...write, owner: { ...write.owner, status } }
  }
}

export const statefulSet: Neighbours<statefulSetRules.View, statefulSetRules.Write> = {
  specification: statefulSetRules.specification,
  /** A pod of either revision for each ordinal, and for one ordinal more. */
  *inView({ revisions, set, view: { replicas, start } }) {
    for (let ordinal = start; ordinal <= start + replicas; ordinal++) {
      const name = `${set.metadata.name}-${ordinal}`
      const identity = { "statefulset.kubernetes.io/pod-name": name, "apps.kubernetes.io/pod-index": `${ordinal}` }
      for (const revision of new Set([revisions.current!, revisions.update!])) {
        const pod = podOf(set as StatefulSet, { "controller-revision-hash": revision, ...identity }, name)
        yield { type: "pod.created", ordinal, pod }
      }
    }
  },
  *ofWrite(write) {
    if (write.type === "pod.deleted") yield { ...write, isForced: true }
    if (write.type === "status.written") for (const status of wrongCounts(write.status)) yield { ...write, status }
    if (write.type !== "pod.created") return
    yield { ...write, pod: withoutOwner(write.pod) }
    yield { ...write, pod: patched(write.pod, { metadata: { name: "other", uid: "other" } }) }
  }
}

/** Its candidates already have a creation for each node, and the deletion of each pod. */
export const daemonSet: Neighbours<daemonSetRules.View, daemonSetRules.Write> = {
  specification: daemonSetRules.specification,
  *ofWrite(write) {
    if (write.type === "pod.created") for (const pod of wrongPods(write.pod)) yield { ...write, pod }
    if (write.type === "status.written") for (const status of wrongCounts(write.status)) yield { ...write, status }
  }
}

/** Its candidates already have a creation, and the deletion and the release of each pod. */
export const job: Neighbours<JobView, JobWrite> = {
  specification: jobRules.specification,
  *ofWrite(write) {
    if (write.type === "pod.created") for (const pod of wrongPods(write.pod)) yield { ...write, pod }
    if (write.type !== "status.written") return
    const { status } = write.owner
    const { failed = [], succeeded: listed = [] } = status.uncountedTerminatedPods ?? {}
    const { succeeded = 0 } = status
    const message = "Reached expected number of succeeded pods"
    const changes = [
      { succeeded: succeeded + 1 },
      { succeeded: succeeded + listed.length, uncountedTerminatedPods: { succeeded: [], failed } },
      { uncountedTerminatedPods: { succeeded: [...listed, "other"], failed } }
    ]
    for (const change of changes) yield { ...write, owner: { ...write.owner, status: { ...status, ...change } } }
    if (status.conditions?.length !== 0) return
    const conditions = [{ type: "SuccessCriteriaMet", status: "True", reason: "CompletionsReached", message }]
    yield { ...write, owner: { ...write.owner, status: { ...status, conditions } } }
  }
}
