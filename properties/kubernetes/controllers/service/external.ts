/** The writes of an external process that replaces the service controller, and the views that it can have had. */
import { balancerOf, hasFinalizer, ipsOf, isHost, type View, type Write } from "#model/controllers/service.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { cleanupFinalizer } from "#model/limits/controllers/service.ts"
import type { Balancer, CloudCall } from "#model/objects/cloud.ts"
import type { Node } from "#model/objects/node.ts"
import type { Service } from "#model/objects/service.ts"
import type { CloudCalls } from "#properties/kubernetes/cloud-controller-manager/calls.ts"
import { externalViewsAt } from "#properties/kubernetes/cloud-controller-manager/component.ts"
import { committed, type History } from "#properties/framework/history.ts"
import type { Decision } from "#properties/framework/specification/component.ts"

const withFinalizer = (service: Service): Service => ({
  ...service,
  metadata: { ...service.metadata, finalizers: [cleanupFinalizer] }
})

const writeOfCall = (call: CloudCall, existing: ReadonlyMap<string, Balancer>): Write | undefined => {
  if (call.verb === "deleteBalancer") return { type: "balancer.deleted", name: call.name }
  if (call.verb === "ensureBalancer") return { type: "balancer.ensured", balancer: call }
  if (call.verb !== "setBalancerHosts") return undefined
  const balancer = existing.get(call.name)
  return balancer && { type: "balancer.ensured", balancer: { ...balancer, hosts: call.hosts } }
}

const writeOfCommit = (line: Line): Write | undefined => {
  const change = committed(line, "services")
  if (change?.type !== "object.updated") return change && { type: "finalizer.removed" }
  const { object, previous } = change
  if (hasFinalizer(object) === hasFinalizer(previous)) return { type: "status.written", ips: ipsOf(object) }
  return { type: hasFinalizer(object) ? "finalizer.added" : "finalizer.removed" }
}

export class ExternalServiceController {
  readonly #history: History
  readonly #calls: CloudCalls
  /** By the name of a load balancer: the state of the Service for which it was last ensured. */
  readonly #ensuredFor = new Map<string, Service>()

  constructor(history: History, calls: CloudCalls) {
    this.#history = history
    this.#calls = calls
  }

  /** `owners` has the uid of each load balancer's Service. */
  decisionAt(
    line: Line,
    balancers: ReadonlyMap<string, Balancer>,
    owners: ReadonlyMap<string, string>
  ): Decision<View, Write> | undefined {
    const { event } = line
    const call = event.type === "cloudCall.sent" ? event.call : undefined
    const write = call === undefined ? writeOfCommit(line) : writeOfCall(call, balancers)
    const views = write && externalViewsAt(this.#history, line, this.#calls.busySince_ms(line.at_ms))
    if (write === undefined || views === undefined) return undefined
    const name = call !== undefined && "name" in call ? call.name : undefined
    const { services } = this.#history.now
    const subject = services.known(name === undefined ? line.entity : (owners.get(name) ?? ""))
    if (subject === undefined) {
      const unknown = { kind: "Service", metadata: { name, namespace: "", uid: name } } as Service
      return { write, subject: unknown, isExact: false, someView: () => false }
    }

    const { uid } = subject.metadata
    // A patch names no uid, so one that is meant for a Service may change a later one with its name.
    const created = services.first(uid)?.seq ?? 0
    const isHeld = [...services.history(keyOf(subject))].some(
      ({ object, seq }) => seq >= created && object !== undefined && hasFinalizer(object)
    )
    const own = views
      .versions("services", keyOf(subject))
      .filter((version) => call === undefined || version?.metadata.uid === uid)
    // New hosts do not change the ports, whatever the Service has become.
    const earlier = call?.verb === "setBalancerHosts" ? this.#ensuredFor.get(call.name) : undefined
    const candidates = [...own, earlier].flatMap((service) => service ?? [])
    const viewOf = (service: Service, isRemoved: boolean, nodes: ReadonlyArray<Node>): View => ({
      service,
      isRemoved,
      nodes,
      balancer: this.#lastAnswerFor(balancerOf(service))
    })
    const isRemoved = call !== undefined && services.get(uid) === undefined

    const allowsWith = (allows: (view: View) => boolean, nodes: ReadonlyArray<Node>): boolean => {
      if (isRemoved && allows(viewOf(subject, isRemoved, nodes))) return true
      const service = candidates
        .map((cached) => (isHeld && write.type === "balancer.ensured" ? withFinalizer(cached) : cached))
        .find((cached) => allows(viewOf(cached, false, nodes)))
      if (service !== undefined && call?.verb === "ensureBalancer") this.#ensuredFor.set(call.name, service)
      return service !== undefined
    }
    const differs = (before: Node, after: Node): boolean => isHost(before) !== isHost(after)
    const someView: Decision<View, Write>["someView"] = (allows) =>
      views.allow({ nodes: { differs } }, ({ nodes }) => allowsWith(allows, nodes.all()))
    return { write, subject, isExact: false, someView }
  }

  #lastAnswerFor(name: string): View["balancer"] {
    const last = this.#calls.external.findLast(
      ({ call }) => "name" in call && call.name === name && call.verb !== "setBalancerHosts"
    )
    if (last?.response.type === "balancer") return last.response.balancer
    const isAbsent = last?.response.type === "failed" && last.response.reason === "NotFound"
    return isAbsent || last?.response.type === "done" ? "deleted" : undefined
  }
}
