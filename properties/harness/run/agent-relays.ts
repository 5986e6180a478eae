/** The relay of each node agent that can be replaced. */
import type { NodeAgent } from "#model/events/replaceable.ts"
import type { MakeRelay } from "#harness/run/agent-relay.ts"
import { makeKubeletRelay } from "#harness/run/kubelet-relay.ts"
import { makeProxyRelay } from "#harness/run/proxy-relay.ts"

export const relayMakers: Readonly<Record<NodeAgent, MakeRelay>> = {
  kubelet: makeKubeletRelay,
  "kube-proxy": makeProxyRelay
}
