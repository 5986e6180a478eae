/** An IP address belongs to one pod for as long as its sandbox has a network. */
import { machineOf, memoryLost } from "#properties/kubernetes/kubelet/facts.ts"
import { always, satisfied } from "#properties/framework/property.ts"

/** A running pod keeps its address when its Node is replaced and the range goes to another node. */
const podCidrChanged = { name: "pod-cidr-changed" }

interface Holder {
  readonly sandbox: string
  readonly node: string
}
/** "10.224.3" for both "10.224.3.7" and "10.224.3.0/24": a podCIDR has 256 addresses. */
const prefixOf = (ip: string): string => ip.slice(0, ip.lastIndexOf("."))

export const addresses = always("node-network.pod-ip-unique", "no two pods have the same IP address at once",
  [], ({ now }) => {
    const holders = new Map<string, Holder>()
    /** A recreated Node has another podCIDR, while its pods keep their addresses. */
    const isInPodCidr = (node: string, ip: string): boolean => {
      const podCidr = now.nodes.named(node)?.spec.podCIDR
      return podCidr !== undefined && prefixOf(podCidr) === prefixOf(ip)
    }
    return ({ actor, entity, event }) => {
      const node = machineOf(actor)
      if (memoryLost.includes(event.type)) {
        for (const [ip, holder] of holders) if (holder.node === node) holders.delete(ip)
        return undefined
      }
      if (event.type === "sandbox.stopped" || event.type === "sandbox.removed") {
        for (const [ip, holder] of holders) if (holder.sandbox === entity) holders.delete(ip)
        return undefined
      }
      if (event.type !== "sandbox.created" || event.isHostNetwork === true) return undefined
      const before = holders.get(event.ip)
      holders.set(event.ip, { sandbox: entity, node })
      if (before === undefined) return satisfied
      if (!isInPodCidr(before.node, event.ip) || !isInPodCidr(node, event.ip)) return podCidrChanged
      return `pod ${event.pod} on ${node} got IP ${event.ip}, which sandbox ${before.sandbox} on ${before.node} has`
    }
  }, ["sandbox.", ...memoryLost])
