/** What can be checked of a real kubelet. Its relay records most of the simulated kubelet's events from outside. */

/** The kubelet's events that neither its calls nor its writes show. */
const unrecorded = /^(containerStatus|initialisation|probe|podStatus\.deleted|key|retry|liveRead)\b/

export const isRecordedByRelay = (event: string): boolean => !unrecorded.test(event)

/** By what they describe: the kubelet's properties that cannot be checked from outside. */
export const internalToKubelet: Readonly<Record<string, ReadonlyArray<string>>> = {
  "the kubelet's view of its containers": [
    "kubelet.container-start-reported-once",
    "kubelet.container-exit-reported-once",
    "kubelet.container-restart-policy-used",
    "kubelet.initialized-before-main-containers",
    "kubelet.running-container-not-reported-dead"
  ],
  // Kubernetes' kubelet cancels no stop (kubernetes/kubernetes#113606).
  "how the simulated kubelet cancels a stop": ["kubelet.shortened-grace-period-enforced"],
  "the kubelet's queue of pulls and their back-offs": ["kubelet.image-pulled-promptly"],
  "the simulated kubelet's conditional patches": [
    "kubelet.status-only-for-own-pods",
    "kubelet.status-patch-targets-same-pod"
  ],
  "the simulated kubelet's first sync": ["kubelet.readmission-in-creation-order"],
  "the kubelet's probe workers": [
    "kubelet.probe-failure-matches-program",
    "kubelet.probes-follow-spec",
    "kubelet.probe-target-valid"
  ]
}
