/** The network delivers exactly the connections that model/node-network/network-policy.ts allows. */
import type { EventOf } from "#model/events.ts"
import { allowsEgress, allowsIngress, type Party } from "#model/node-network/network-policy.ts"
import { PolicyObjects } from "#properties/kubernetes/node-network/policy-objects.ts"
import { always, type Always, type Property, satisfied } from "#properties/framework/property.ts"

type Sent = Extract<EventOf<"connection">, { readonly type: "connection.sent" }>

const ends = ["connection.answered", "connection.refused", "connection.reset", "connection.timedOut"]

/** Compares each event of this type with the specification. */
const follows =
  (type: "connection.arrived" | "packet.denied"): Always["make"] =>
  ({ now }) => {
    const objects = new PolicyObjects()
    const open = new Map<string, Sent>()
    const partyAt = (uid = "", ip: string | undefined): Party => {
      const pod = now.pods.get(uid)
      return { ...(pod && objects.partyOf(pod)), ip }
    }
    return (line) => {
      const { entity, event } = line
      objects.onEvent(line)
      if (event.type === "connection.sent" && objects.policies.length > 0) open.set(entity, event)
      const sent = open.get(entity)
      if (sent === undefined) return undefined
      if (ends.includes(event.type)) open.delete(entity)
      if (event.type !== type) return undefined
      const { ip, node, podUid, port } = event
      const flow = { from: sent.standIn ?? partyAt(sent.podUid, sent.from), to: partyAt(podUid, ip), port }
      // A pod cannot be isolated from itself or from its node.
      const isAllowed =
        sent.podUid === undefined
          ? sent.node === node || allowsIngress(objects.policies, flow)
          : sent.podUid === podUid || (allowsEgress(objects.policies, flow) && allowsIngress(objects.policies, flow))
      if (isAllowed === (type === "connection.arrived")) return satisfied
      return (
        `connection ${entity} to ${ip}:${port} ` +
        (isAllowed
          ? "was dropped, although the NetworkPolicies allow it"
          : "arrived, although no NetworkPolicy allows it")
      )
    }
  }

const hears = ["connection.sent", ...ends, "networkpolicies.", "namespaces."]

export const networkPolicy: ReadonlyArray<Property> = [
  always(
    "node-network.policy-enforced",
    "a connection reaches a pod only if the NetworkPolicies of both ends allow it",
    [],
    follows("connection.arrived"),
    [...hears, "connection.arrived"]
  ),
  always(
    "node-network.policy-drops-only-forbidden",
    "the network plugin drops no connection that the NetworkPolicies allow",
    [],
    follows("packet.denied"),
    [...hears, "packet.denied"]
  )
]
