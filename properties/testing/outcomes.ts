/** Test helpers that check one property on written outcomes, or on a small simulated run with replaced parts. */
import type { Parts } from "#impl/cluster/options.ts"
import { epoch_ms } from "#model/limits.ts"
import { timeOf } from "#model/objects/time.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { Run } from "#harness/run.ts"
import { externalActor, noWatch } from "#properties/framework/history/clients.ts"
import type { Coverage } from "#properties/framework/history/coverage.ts"
import { externalOnly } from "#properties/kubernetes/replaced.ts"
import { Commits, type Given, lined } from "#properties/testing/history.ts"

/** The message of the first violation; otherwise the exemptions that applied, or "held", or "untested". */
const verdict = (
  message: string | undefined, { exempted, premises }: { readonly exempted: object; readonly premises: number }
): string => message ?? (Object.keys(exempted).join() || (premises > 0 ? "held" : "untested"))
const only = (id: string) => [...properties, ...externalOnly].filter((property) => property.id === id)

type Written = Parameters<Commits["put"]>[2]
export const objectOf = (kind: string, name: string, fields: object = {}, meta: object = {}): Written =>
  ({ kind, spec: {}, status: {}, ...fields, metadata: { name, uid: name, generation: 1,
    creationTimestamp: timeOf(epoch_ms),
    ...["Node", "Namespace", "PersistentVolume"].includes(kind) ? {} : { namespace: "default" }, ...meta } })
export const ownedBy = (kind: string, name: string): object => ({ ownerReferences: [
  { apiVersion: ["Pod", "ReplicationController", "Service"].includes(kind) ? "v1"
    : kind.endsWith("Job") ? "batch/v1" : "apps/v1",
    kind, name, uid: name, controller: true, blockOwnerDeletion: true }] })
export const manager = "controller-manager/0"

/** A trace of requests and committed changes. It has no event in which a controller reports what it does. */
export class Outcomes {
  readonly #given: Array<Given> = []
  readonly #commits = new Commits()
  readonly #isExternal: boolean

  constructor({
    isRecording = false, isExternal = false, replaced = "controller-manager", resources = [] as ReadonlyArray<string>,
    limits = {}
  } = {}) {
    this.#isExternal = isExternal
    if (isExternal) this.event(0, "world", { type: "run.started", workers: [], replaced, resources, ...limits })
    else if (!isRecording) {
      this.event(0, "world", { type: "run.started", workers: [], ...limits })
        .event(0, "machine/cp-0", { type: "process.started", process: manager })
    }
    this.put(0, "namespaces", objectOf("Namespace", "default"))
  }

  /** The controller manager leads and has its watches from the start, so that its deadlines run. */
  led(): this {
    const process = this.#isExternal ? "controller-manager/external" : manager
    if (this.#isExternal) {
      this.event(0, "world", { type: "process.started", process })
        .event(0, "world", { type: "operator.continued", cause: noWatch })
    }
    return this.event(0, process, { type: "elector.acquired" }, "kube-controller-manager")
  }

  event(...given: Given): this {
    this.#given.push(given)
    return this
  }
  put(at_ms: number, resource: string, ...objects: ReadonlyArray<Written>): this {
    for (const object of objects) this.#given.push(this.#commits.put(at_ms, resource, object))
    return this
  }
  /** An object that existed before the recording began. */
  seen(at_ms: number, resource: string, object: Written): this {
    this.put(at_ms, resource, object)
    Object.assign(this.#given.at(-1)![2], { type: "object.seen" })
    return this
  }
  /** Names the writer of the last change. */
  writtenBy(writer: string): this {
    Object.assign(this.#given.at(-1)![2], { writer })
    return this
  }
  /** Names the request of the last change, as "ACTOR ID". */
  writtenFor(request: string): this {
    Object.assign(this.#given.at(-1)![2], { request })
    return this
  }
  drop(at_ms: number, resource: string, object: Written): this {
    return this.event(...this.#commits.drop(at_ms, resource, object))
  }
  /**
   * A successful request and its change. "remove" is an update that removes the object. A deletion keeps an object
   * that is given with a deletionTimestamp.
   */
  write(at_ms: number, verb: string, resource: string, object: Written, actor = manager): this {
    const { name, namespace } = object.metadata
    const id = `1.${this.#given.length}`
    const key = namespace === undefined ? name : `${namespace as string}/${name}`
    this.event(at_ms, actor, { type: "request.sent", verb: verb === "remove" ? "update" : verb, resource, key }, id)
    const isRemoved = verb === "remove" || (verb === "delete" && object.metadata.deletionTimestamp === undefined)
    if (isRemoved) this.drop(at_ms, resource, object)
    else this.put(at_ms, resource, object)
    if (actor === manager) this.writtenBy("kube-controller-manager")
    if (actor === externalActor) this.writtenBy("external/manager")
    return this.event(at_ms, actor, { type: "request.answered", code: 200 }, id)
  }

  /** The external process, which a write makes known, is served a current list. */
  list(at_ms: number, resource: string): this {
    return this.write(at_ms, "create", "events", objectOf("Event", "listed"), externalActor)
      .event(at_ms, "api-server/0", { type: "read.requested", agent: "manager", resource })
      .event(at_ms, "api-server/0", { type: "read.served", revision: this.#commits.revision })
  }

  /** Checks the events as a recording that ends `after_ms` after the last one. */
  checkUntilEnd(id: string, after_ms: number, coverage?: Coverage): string {
    const monitors = new Monitors(only(id), undefined, { coverage })
    const lines = lined(this.#given)
    const end_ms = lines.at(-1)!.at_ms + after_ms
    const [broken] = [...monitors.onEvent(lines), ...monitors.atEnd(end_ms, { faultFreeSince_ms: 0, isAtRest: true })]
    return verdict(broken?.message, monitors.cases[id]!)
  }

  /** Checks the events, and then quiescence `after_ms` after the last one. */
  check(id: string, after_ms = 600_000): string {
    const monitors = new Monitors(only(id), undefined, { isReplacement: this.#isExternal })
    const lines = lined(this.#given)
    const end_ms = lines.at(-1)!.at_ms + after_ms
    const broken = monitors.onEvent(lines)[0] ?? monitors.firstViolationAtQuiescence(end_ms)
      ?? monitors.overdue(end_ms, 0, "healed") ?? monitors.overdueWork(end_ms, 0)
    const cases = monitors.cases[id]
    return cases === undefined ? "left out" : verdict(broken?.message, cases)
  }
}

/** Runs the operations, 15 s apart, on two workers without faults, and checks the one property. */
export const checkRun = (id: string, operations: ReadonlyArray<object>, parts: Parts = {}): string => {
  const run = new Run(decodeRunInput({
    seed: 1, swarm: [], faults: [], choices: [], safety_ms: 15_000 * operations.length + 15_000, core_ms: 0,
    healed_ms: 90_000, operations: operations.map((one, i) => ({ id: i, at_ms: 5_000 + 15_000 * i, ...one })),
    topology: { etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1, store: "abstract", leaderElect: false,
      resources: ["statefulsets", "daemonsets"],
      workers: [1, 2].map((n) => ({ name: `worker-${n}`, zone: "a", capacity: { cpu: "4", memory: "8Gi" } })) }
  }), { properties: only(id), waitsFor: only("cluster.quiesces"), parts })
  while (run.step());
  return verdict(run.result().broken?.message, run.cases()[id]!)
}
