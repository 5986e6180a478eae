/** The cases of pods with hostNetwork. They share one node, so each has a port of its own. */
import { type Fields, podSpecWith } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { inPhase, isRunning, pod, readyPods, server, serves } from "#properties/cases/components/kubelet/pods.ts"
import { counted, exiting } from "#properties/cases/objects.ts"

/** The machines have addresses of this range, and the pods of another. */
const ofMachine = { $startsWith: "192.168." }
const hasNodeAddress = counted("pods", 1, {
  status: { hostIP: ofMachine, podIP: ofMachine, podIPs: [{ ip: ofMachine }] }
})

const probed = (port: number, action: Fields): Fields =>
  podSpecWith({ hostNetwork: true }, server({ readinessProbe: { httpGet: { port, ...action } } }, { ports: [port] }))

export const hostNetwork: ReadonlyArray<Situation> = [
  {
    name: "A pod with hostNetwork has its node's address, and is probed there",
    checks: ["kubelet.status/address", "kubelet.probes/target"],
    given: [pod(probed(9101, {}))],
    ends: [...serves, ...hasNodeAddress]
  },
  {
    name: "A pod with hostNetwork is probed at the node's loopback address",
    checks: ["kubelet.probes/target"],
    given: [pod(probed(9102, { host: "127.0.0.1" }))],
    ends: [...serves, ...hasNodeAddress]
  },
  {
    name: "A pod without hostNetwork is not ready if its probe goes to the node's loopback address",
    checks: ["kubelet.probes/target"],
    given: [pod({ ...probed(9103, { host: "127.0.0.1" }), hostNetwork: false })],
    lasts_ms: 15_000,
    ends: [...isRunning(), ...readyPods(0)]
  },
  {
    name: "A pod with hostNetwork keeps its node's address when it has Succeeded",
    checks: ["kubelet.status/kept-address"],
    given: [pod(exiting(0, 2_000, { hostNetwork: true }))],
    ends: [...inPhase("Succeeded"), ...hasNodeAddress]
  }
]
