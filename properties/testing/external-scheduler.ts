/** A written trace of an external scheduler, for tests of the properties that check one from the outside. */
import { Monitors } from "#harness/checks/monitors.ts"
import { noWatch } from "#properties/framework/history/clients.ts"
import { propertiesOf } from "#properties/kubernetes/replaced.ts"
import { Commits, type Given, lined } from "#properties/testing/history.ts"
import { objectOf } from "#properties/testing/outcomes.ts"

type Written = ReturnType<typeof objectOf>
const actor = "user/external"

const monitorsOf = (id: string): Monitors => {
  const properties = propertiesOf("scheduler").filter((property) => property.id === id)
  return new Monitors(properties, undefined, { isReplacement: true })
}

/** It begins with the nodes a and b, each in a zone of its name and with 4 CPUs. A step takes a millisecond. */
export class ExternalScheduler {
  readonly #given: Array<Given> = []
  readonly #commits = new Commits()
  readonly #pods = new Map<string, Written>()
  #at_ms = 0

  constructor(resources?: ReadonlyArray<string>) {
    this.event("world", { type: "run.started", workers: [], replaced: "scheduler", ...(resources && { resources }) })
    this.event("machine/cp-0", { type: "process.started", process: "scheduler/external" })
    this.event("scheduler/external", { type: "elector.acquired" }, "kube-scheduler")
    this.event("world", { type: "operator.continued", cause: noWatch })
    this.node("a").node("b").wait(20_000)
  }

  event(by: string, event: object, entity?: string): this {
    this.#given.push([this.#at_ms++, by, event, entity])
    return this
  }

  /** By default, until every earlier change must have been observed. */
  wait(duration_ms = 5_000): this {
    this.#at_ms += duration_ms
    return this
  }

  put(resource: string, object: Written, writer = "kubectl"): this {
    const [, by, event, entity] = this.#commits.put(0, resource, object)
    return this.event(by, { ...event, writer }, entity)
  }

  node(name: string, spec: object = {}, relabelled: object = {}): this {
    const status = { allocatable: { cpu: "4", pods: "10" }, conditions: [{ type: "Ready", status: "True" }] }
    const labels = { zone: name, "topology.kubernetes.io/zone": name, pool: "main", ...relabelled }
    return this.put("nodes", objectOf("Node", name, { spec, status }, { labels }))
  }

  /** Creates or relabels the namespace of all pods. */
  namespace(labels: object): this {
    const object = objectOf(
      "Namespace",
      "default",
      { spec: {}, status: { phase: "Active" } },
      { labels, namespace: undefined }
    )
    return this.put("namespaces", object)
  }

  drop(resource: string, object: Written): this {
    const [, by, event, entity] = this.#commits.drop(0, resource, object)
    return this.event(by, { ...event, writer: "kubectl" }, entity)
  }

  removeNode(name: string): this {
    return this.drop("nodes", objectOf("Node", name, { spec: {}, status: {} }))
  }

  /** Creates a pod. `app` is its label. */
  pod(
    name: string,
    { app = "web", cpu = 1, ports, status = {}, ...spec }: Readonly<Record<string, unknown>> = {}
  ): this {
    const containers = [{ name: "c", image: "web:1", ports, resources: { requests: { cpu: String(cpu) } } }]
    const fields = { spec: { containers, ...spec }, status: { phase: "Pending", ...(status as object) } }
    this.#pods.set(name, objectOf("Pod", name, fields, { labels: { app } }))
    return this.put("pods", this.#pods.get(name)!)
  }

  /** Sets the label `app` of a pod, as a user does. */
  relabel(name: string, app: string): this {
    const pod = this.#pods.get(name)!
    this.#pods.set(name, { ...pod, metadata: { ...pod.metadata, labels: { app } } })
    return this.put("pods", this.#pods.get(name)!)
  }

  /** Removes a pod, as its kubelet does. */
  remove(name: string): this {
    const [, by, event, entity] = this.#commits.drop(0, "pods", this.#pods.get(name)!)
    return this.event(by, { ...event, writer: "kubelet" }, entity)
  }

  /** A request of the scheduler. Without `commit` it fails. */
  request(sent: object, commit?: () => void): this {
    const id = `1.${this.#given.length}`
    this.event(actor, { type: "request.sent", ...sent }, id)
    commit?.()
    return this.event(actor, { type: "request.answered", code: commit === undefined ? 500 : 200 }, id)
  }

  write(resource: string, object: Written, sent: object = { verb: "update" }): this {
    const { name, namespace } = object.metadata
    const key = namespace === undefined ? name : `${namespace as string}/${name}`
    return this.request({ resource, key, ...sent }, () => this.put(resource, object, "external/mine"))
  }

  #change(name: string, part: "metadata" | "spec" | "status", fields: object, sent: object): this {
    const pod = this.#pods.get(name)!
    this.#pods.set(name, { ...pod, [part]: { ...pod[part], ...fields } })
    return this.write("pods", this.#pods.get(name)!, sent)
  }

  bind(name: string, nodeName: string): this {
    return this.#change(name, "spec", { nodeName }, { verb: "create", subresource: "binding" })
  }

  /** A binding that is committed only after the steps of `meanwhile`. */
  bindSlowly(name: string, nodeName: string, meanwhile: () => void): this {
    return this.request({ verb: "create", resource: "pods", subresource: "binding", key: `default/${name}` }, () => {
      meanwhile()
      const pod = this.#pods.get(name)!
      this.#pods.set(name, { ...pod, spec: { ...pod["spec"], nodeName } })
      this.put("pods", this.#pods.get(name)!, "external/mine")
    })
  }

  failToBind(name: string): this {
    return this.request({ verb: "create", resource: "pods", subresource: "binding", key: `default/${name}` })
  }

  /** Reports the pod as unschedulable. */
  reject(name: string, nominatedNodeName?: string): this {
    const conditions = [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }]
    return this.#change(name, "status", { conditions, nominatedNodeName }, { verb: "patch", subresource: "status" })
  }

  preempt(name: string, { marks = true } = {}): this {
    const conditions = [{ type: "DisruptionTarget", status: "True", reason: "PreemptionByScheduler" }]
    if (marks) this.#change(name, "status", { conditions }, { verb: "patch", subresource: "status" })
    return this.#change(name, "metadata", { deletionTimestamp: "2026-01-01T01:00:00Z" }, { verb: "delete" })
  }

  /** The message of the violation, if the cluster were quiescent now. */
  checkAtRest(claim: string): string | undefined {
    const monitors = monitorsOf(`scheduler.${claim}`)
    monitors.onEvent(lined(this.#given))
    return monitors.firstViolationAtQuiescence(this.#at_ms)?.message
  }

  /** The message of the first violation; otherwise the exemptions that applied, or "held", or "untested". */
  check(claim: string, healed_ms = 600_000): string {
    const id = `scheduler.${claim}`
    const monitors = monitorsOf(id)
    const lease = objectOf("Lease", "tick")
    this.wait().put("leases", lease).put("leases", lease)
    const end_ms = this.#at_ms + healed_ms
    this.#given.push([end_ms, "world", { type: "phase.began", phase: "healed", frozen: [] }, undefined])
    const overdue = () => monitors.overdue(end_ms, 0, "healed") ?? monitors.overdueWork(end_ms, 0)
    const broken = monitors.onEvent(lined(this.#given))[0] ?? overdue()
    const { exempted, premises } = monitors.cases[id]!
    return broken?.message ?? (Object.keys(exempted).join() || (premises > 0 ? "held" : "untested"))
  }
}
