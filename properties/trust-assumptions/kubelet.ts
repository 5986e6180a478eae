/**
 * Where the properties of kubelets, pods and container runtimes trust a kubelet. Its own events are "kubelet.",
 * "podWorker.", "podStatus.", "containerStatus.", "nodeStatus.", "probe.", "shortage.", "shutdown." and
 * "initialisation."; its client and informers emit events under its name.
 */
import type { Words } from "#properties/trust-assumptions/entries.ts"

/** Reports that many properties trust, each with the check that covers it. */
const isStatic = "that a pod is static: only a manifest on the machine's disk may be started as a static pod"
const posted = "that it posted a status: it must report every successful write"
const terminal = "that the phase was terminal before its status write: the committed pod must have had that phase"
const stops = "that it terminates the whole pod: its reason must match the committed pod, the disk and the runtime"
const works = "which pods it works on: no other pod gets a sandbox, and its reason for terminating one must be true"
const stopped = "that a pod has stopped: none of its sandboxes may be running then"
const refused = "that it rejected the pod: the reason must be true"
const synced = "that it has its pod list: its informer must have listed them, and it must have reported that by "
  + "quiescence"
const shown = "its informer's revision: the cache must match the committed state at that revision, and must catch up"
const renewed = "that a static pod ended and restarted, which gives one exemption: its reason for terminating must be "
  + "true"
const directory = "that a pod is evicted for one of its own directories: that directory must exceed its limit"
const short = "that it is under resource pressure: it may begin to report that only while its machine is"
const shutsDown = "that it is shutting down: it must do so exactly when its machine does"
const condemned = "that a container failed a probe, which gives one exemption: its program must be able to fail that "
  + "probe, unless the container is ending or its runtime has a fault"

/** Reports that no check covers. */
const failed = "that a request or watch failed, which delays all its obligations by a backoff: the failure is "
  + "compared with the server's events, but nothing shows which requests were needed, so it could provoke "
  + "two minutes of failures"

const all = (...words: ReadonlyArray<string>): string => words.join("; ")

export const words: Words = {
  taken: {
    "kubelet.runs-only-bound-pods": isStatic,
    "kubelet.no-orphaned-containers":
      `${isStatic}; at quiescence none runs without a manifest`,
    "kubelet.removed-pods-cleaned-up":
      `${isStatic}; what a static pod leaves behind is not checked`,
    "kubelet.last-state-preserved": "that it evicted the pod: the pressure, shutdown or preemptor must be real",
    "kubelet.static-pod-waits-for-predecessor":
      "that it is static: any other pod must be bound to its node",
    "kubelet.no-start-after-termination":
      "that it began, or that a static pod restarts: a pod that it observed as finished starts no container either, "
      + "and at quiescence no static pod runs without a manifest",
    "kubelet.no-start-in-terminal-pod": shown,
    "kubelet.grace-period-enforced": shown,
    "kubelet.shortened-grace-period-enforced": shown,
    "pod.ready-needs-readiness-gates": shown,
    "pod.phase-monotonic": renewed,
    "kubelet.restart-count-monotonic": renewed,
    "kubelet.status-not-ahead-of-runtime":
      "that it observed an exit and is terminating the pod: at quiescence the API must have every container's state",
    "kubelet.grace-period-only-shrinks":
      "its reported grace period: the one that it gives the runtime for a deleted pod is compared with the "
      + "committed one",

    "kubelet.admitted-pods-fit":
      `${stopped}; the pods that really run must fit too`,
    "kubelet.max-pods-respected": stopped,
    "kubelet.running-pods-fit":
      "that it rejected a pod, which does not count until admitted: the reason must be true, and its chart admits "
      + "no rejected pod",
    "kubelet.node-affinity-failure-justified":
      "which kubelet process rejected or stopped it, from whose start the labels count: a rejection must be true "
      + "when it is made",
    "kubelet.no-work-before-pod-list": all(synced, isStatic),
    "kubelet.pod-workers-converge":
      `that it works on a pod: at quiescence the API must have every container's state; ${isStatic}`,
    "kubelet.node-registered":
      "that it has done both: its Node must have had its labels then, and its informer must have listed the pods",
    "kubelet.node-labels-registered":
      "that it has registered: it posts no Node status before that, and must have registered by quiescence",
    "kubelet.termination-reason-correct":
      "that it chose to terminate the pod for others: the pressure, shutdown or preemptor must be real; that it had "
      + `not admitted a pod that it stops as finished: that is a rejection, which needs a true reason; ${shown}`,
    "kubelet.terminated-pod-has-no-sandbox":
      "that it was terminating the pod when a sandbox was created: no container starts then, and without failures "
      + "nothing is left at quiescence",

    "kubelet.static-pods-converge":
      "that this kubelet refused the pod of this manifest, or that it has finished: either must be true",
    "kubelet.mirror-pod-created-promptly":
      "that it started a static pod and is not terminating it: it must start every manifest, and its reason for "
      + "terminating one must be true",
    "kubelet.mirror-pod-running-promptly":
      "that it started a static pod and is not terminating it: it must start every manifest, and its reason for "
      + "terminating one must be true",
    "kubelet.static-pods-start-without-api":
      "that it started or rejected it, or waits for other pods to stop: a rejection must be true, and at quiescence "
      + "the pod must run",

    "kubelet.preempts-only-for-critical-pod": isStatic,
    "kubelet.preemption-victims-minimal":
      `${works}; ${stopped}; which pods are evicted for pressure: the pressure must be real`,
    "kubelet.eviction-needs-pressure": directory,
    "kubelet.one-eviction-at-a-time": all(stopped, directory),
    "kubelet.memory-eviction-order": all(works, isStatic),
    "kubelet.disk-eviction-order": all(works, isStatic, directory),
    "kubelet.eviction-rank-and-grace-period": all(works, isStatic, directory),
    "kubelet.evicted-pod-failed":
      `that it evicted the pod: otherwise it has no true reason to terminate it; ${posted}; ${terminal}`,
    "kubelet.pressure-relieved":
      `${synced}; ${works}; that it evicted a pod, which allows 30 s: it must begin terminating that pod at once`,
    "kubelet.pressure-admission-correct":
      "which resource is under pressure: in fault-free runs that is compared with its machine",
    "kubelet.unused-images-collected":
      "that it has disk pressure and no memory pressure: in the same runs that is compared with its machine",

    "kubelet.shutdown-follows-machine": synced,
    "kubelet.shutdown-priority-order": all(shutsDown, works, isStatic),
    "kubelet.shutdown-waits-for-pods": all(shutsDown, stopped),
    "kubelet.shutdown-prompt-and-complete":
      all(shutsDown, works, "when a pod has finished: its chart bounds the time from its stop"),

    "kubelet.pod-status-follows-containers":
      all(posted, terminal),
    "kubelet.failure-reason-correct": all(posted, terminal),
    "kubelet.container-status-matches-runtime": posted,
    "kubelet.other-status-fields-preserved": posted,
    "kubelet.status-patch-targets-same-pod": posted,
    "kubelet.no-status-before-post-start":
      `${posted}; that it began probing: its chart allows no result before that; that the pod must be terminated `
      + "for others: the pressure, shutdown or preemptor must be real",
    "kubelet.probes-follow-spec":
      "that it began probing: its chart allows no result before that, and an unresponsive container is stopped or "
      + "not ready",
    "kubelet.initialized-before-main-containers":
      "that the pod is initialized: the runtime's events must show no container starting before the init containers "
      + "finish",
    "kubelet.probe-kill-justified": stops,
    "kubelet.sidecars-stopped-last":
      `${condemned}; ${stops}; the grace period: for a deleted pod the runtime must get the committed one`,
    "kubelet.pre-stop-before-sigterm": all(condemned, stops),
    "container-runtime.full-grace-period-given":
      `${condemned}; ${stops}; that it shortens the grace period for pressure or a shutdown: either must be real`,
    "container-runtime.restart-policy-respected": condemned,
    "container-runtime.restart-backoff-respected": condemned,

    "container-runtime.sandbox-needs-admission":
      "that it admitted the pod: the pod must be bound to its node and fit there",
    "container-runtime.pull-policy-respected":
      `which pods it works on: at quiescence only those bound to its node and its static pods; ${short}`,
    "container-runtime.one-ready-sandbox":
      "that it starts a static pod, whose attempt count restarts: its chart allows that once until the pod ends",
    "container-runtime.attempts-increase":
      "that it starts a static pod, whose attempt count restarts: its chart allows that once until the pod ends; "
      + `${short}`
  },
  unchecked: {
    "kubelet.pod-handled-promptly": all(failed, synced, refused),
    "kubelet.container-started-promptly": all(failed, stops),
    "kubelet.admission-prompt":
      all(failed, synced, works),
    "kubelet.image-pulled-promptly":
      `${failed}; ${synced}; ${refused}; that a pull failed: its runtime must have reported that, and its chart `
      + "bounds the wait",
    "kubelet.sidecar-stopped-promptly": failed,
    "kubelet.config-error-names-reference":
      `that its cache of a ConfigMap or Secret failed to sync: that message is accepted as it is; ${posted}`,
    "kubelet.volumes-mounted-promptly": failed,

    "kubelet.rejection-justified":
      "that a pod which has finished in the API is still terminating, and that pressure has not ended: no event "
      + `shows when it observed either, and faults make that delay unbounded; ${short}; ${shutsDown}; ${shown}`,
    "kubelet.probe-target-valid":
      "that it observed the container exit, and when it probed: no simulator event shows a probe, and its chart "
      + "requires an exit only before the next start",
    "kubelet.running-container-not-reported-dead":
      "when it started on the pod, and what it found: no runtime event shows what a kubelet was sent, or when",
    "kubelet.readmission-in-creation-order":
      "when it admitted each pod: only those that it reports in the instant of its initial sync count, and no "
      + "simulator event shows an admission"
  }
}
