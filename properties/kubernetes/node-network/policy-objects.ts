/** The committed objects that decide what NetworkPolicies allow. */
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { type NetworkPolicy, type Party, partyOf } from "#model/node-network/network-policy.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isChange } from "#properties/framework/history.ts"

export class PolicyObjects {
  policies: ReadonlyArray<NetworkPolicy> = []
  readonly #namespaces = new Map<string, ApiObject>()

  onEvent({ event }: Line): void {
    if (!isChange(event)) return
    const object = event.object as ApiObject
    if (event.resource === "namespaces") this.#namespaces.set(object.metadata.name, object)
    if (event.resource !== "networkpolicies") return
    const others = this.policies.filter(({ metadata }) => metadata?.uid !== object.metadata.uid)
    this.policies = event.type === "object.deleted" ? others : [...others, object as NetworkPolicy]
  }

  namespaceLabels(name = ""): Readonly<Record<string, string>> {
    return this.#namespaces.get(name)?.metadata.labels ?? {}
  }

  partyOf(pod: Pod): Party {
    return partyOf(pod, this.namespaceLabels(pod.metadata.namespace))
  }
}
