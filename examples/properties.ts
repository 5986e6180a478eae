// Check these beside the built-in properties: npx plimsoll check --properties examples/properties.ts
import { always, eventually, leadsTo } from "plimsoll"

export const staysBound = always({
  id: "mine.pod-stays-bound",
  says: "a bound pod never moves to another node",
  each: "pods.updated",
  while: (_pod, { previous }) => previous.spec.nodeName !== undefined,
  check: ({ spec }, { previous }) =>
    spec.nodeName === previous.spec.nodeName || `is on ${spec.nodeName}, expected ${previous.spec.nodeName}`
})

export const scalesInTime = leadsTo({
  id: "mine.generation-observed",
  says: "the ReplicaSet controller observes a new generation within a minute",
  each: "replicasets",
  while: ({ metadata, status }) =>
    metadata.deletionTimestamp === undefined && (status.observedGeneration ?? 0) < (metadata.generation ?? 0),
  by: "controller-manager",
  queue: "replicaset",
  within_ms: 60_000,
  detail: ({ metadata, status }) => `observed generation ${status.observedGeneration}, expected ${metadata.generation}`
})

export const hasNode = eventually({
  id: "mine.running-pod-has-node",
  says: "at quiescence the Node of every running pod exists",
  each: "pods",
  needs: ["nodes"],
  while: ({ status }) => status.phase === "Running",
  unless: [{ name: "terminating", when: ({ metadata }) => metadata.deletionTimestamp !== undefined }],
  check: ({ spec: { nodeName = "" } }, { now }) =>
    now.nodes.named(nodeName) !== undefined || `runs on ${nodeName}, which does not exist`
})

export const avoidsCordon = always({
  id: "mine.avoids-cordon",
  says: "the scheduler binds no pod to a node that it knows to be cordoned",
  each: "pods.updated",
  needs: ["nodes"],
  while: (pod, { history, line, previous }) =>
    pod.spec.nodeName !== previous.spec.nodeName && history.views.isBy(line, "scheduler"),
  unless: [
    { name: "tolerated", when: ({ spec }) => spec.tolerations?.some(({ effect }) => effect !== "NoExecute") === true },
    // The scheduler chooses the node before it waits for the volumes.
    { name: "claims", when: ({ spec }) => spec.volumes?.some((v) => v.persistentVolumeClaim ?? v.ephemeral) === true }
  ],
  check: ({ spec: { nodeName = "" } }, { history, line }) =>
    history.views.of(line).allow({ nodes: {} }, ({ nodes }) =>
      nodes.named(nodeName)?.spec.unschedulable !== true || `was bound to ${nodeName}, which is cordoned`)
})
