/** The exemptions that several of the kubelet's properties share. */
import type { Exemption } from "#properties/framework/property.ts"

export const recentChange: Exemption = {
  name: "recent-change",
  reason: "A kubelet acts on what it observed last, and it observes and reports each change only after a delay."
}

export const runtimeDisturbed: Exemption = {
  name: "runtime-disturbed",
  reason: "A runtime that is slow, paused or down fails probes and reports the exits of containers late."
}

export const lateRuntimeCall: Exemption = {
  name: "late-runtime-call",
  reason: "A slow or paused runtime may complete a call after the kubelet has cancelled it or has begun to end the pod."
}

export const processRestart: Exemption = {
  name: "process-restart",
  reason: "After it or its runtime restarts, a kubelet rebuilds its state from the runtime and a possibly stale pod."
}

export const recordsLost: Exemption = {
  name: "records-lost",
  reason: "A kubelet counts restarts from the records on its disk, which a replaced or failing disk loses."
}

export const keptMirror: Exemption = {
  name: "kept-mirror",
  reason: "A kubelet keeps a mirror pod when its static pod starts again, as after a graceful shutdown."
}

export const rejectedOrPreempted: Exemption = {
  name: "rejected-or-preempted",
  reason: "A kubelet may reject a static pod at admission, or preempt it for a critical pod of a higher priority."
}

export const syncInProgress: Exemption = {
  name: "sync-in-progress",
  reason: "A kubelet does nothing else for a pod while the pod's sync waits for an image, a volume, a hook or a stop."
}
