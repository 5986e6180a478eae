/** Translates the names of a simulated run for a script: its namespaces, its nodes and its generated names. */
import type { Line } from "#model/events.ts"
import type { ScriptObject, Step, StepOf, Target } from "#model/events/steps.ts"
import { isCustom, isDefinition, locate } from "#model/kinds/catalogue.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive } from "#model/objects/pod/phase.ts"
import { isChange } from "#properties/framework/history.ts"
import { controlPlane, type RunInput } from "#harness/generate/run-input.ts"
import { isSuppliedClass } from "#harness/objects/supplied-class.ts"
import { StandIns } from "#harness/secrets/stand-ins.ts"
import { isSecretObject, mapChildren } from "#harness/secrets/values.ts"
import { shellWord } from "#harness/shell-word.ts"
import { StandInImages } from "#harness/counterexample/reproduction/containers.ts"
import type { PlayedSteps } from "#harness/counterexample/reproduction/kubectl/played.ts"
import { filledWord, placeholderOf } from "#harness/counterexample/reproduction/placeholders.ts"
import { Namespaces } from "#harness/counterexample/reproduction/namespaces.ts"
import { reachOf } from "#harness/counterexample/reproduction/reach.ts"

/** As a word of the shell: the container of kind's control plane. */
export const controlPlaneContainer = '"${context#kind-}-control-plane"'

const objectsOf = (step: Step): ReadonlyArray<ScriptObject> => (step.type === "apply" ? (step.objects ?? []) : [])

/** kubectl's name for the object's kind, with its group. */
const typeOf = ({ apiVersion, kind }: ScriptObject): string =>
  [kind.toLowerCase(), ...apiVersion.split("/").slice(0, -1)].join(".")

const nameOf = (object: ScriptObject): string => `${typeOf(object)}/${object.metadata.name}`

/** The kind and the name by which a script finds this pod, or another one of its workload. */
const workloadOf = ({ metadata }: Pod): readonly [kind: string, name: string] => {
  const [owner] = metadata.ownerReferences ?? []
  if (owner === undefined || owner.kind === "StatefulSet") return ["Pod", metadata.name]
  const hash = metadata.labels?.["pod-template-hash"]
  if (owner.kind === "ReplicaSet" && hash !== undefined) return ["Deployment", owner.name.slice(0, -hash.length - 1)]
  const [, cronJob] = /^(.+)-\d{8}$/.exec(owner.name) ?? []
  return owner.kind === "Job" && cronJob !== undefined ? ["CronJob", cronJob] : [owner.kind, owner.name]
}

export class Setting {
  readonly images: StandInImages
  readonly namespaces: Namespaces
  /** What the script does beyond its own objects, and therefore only with consent. */
  readonly reach = new Set<string>()
  /** What the script cannot do as the scenario did. */
  readonly differences = new Set<string>()
  /** True once a step has applied more than definitions and namespaces. */
  isInstalled = false
  /** The number of drains so far. */
  drains = 0
  /** The manifests and the other files that kubectl reads, by name. */
  readonly files = new Map<string, string | Uint8Array>()
  /** Present if the run has `kubectl` steps. */
  readonly played: PlayedSteps | undefined
  /** The files never have the values of Secrets, even if the trace has them. */
  readonly #standIns: StandIns
  readonly #controlPlane: ReadonlyArray<string>
  readonly #workers: ReadonlyArray<string>
  readonly #definitions: ReadonlyArray<ScriptObject>
  /** The cluster-scoped objects that the steps so far have applied, by `nameOf`. */
  readonly #created = new Map<string, ScriptObject>()
  readonly #lines: ReadonlyArray<Line>
  /** The variable of each node that the script has chosen so far. */
  readonly #nodes = new Map<string, string>()
  #choices: Array<string> = []

  constructor({ script, topology }: RunInput, lines: ReadonlyArray<Line>, isGenerated: boolean, played?: PlayedSteps) {
    const { objects: first, steps } = script!
    const objects = [...first, ...steps.flatMap(objectsOf)]
    const targets = steps.flatMap((step) => ("target" in step ? [step.target] : []))
    const patches = steps.flatMap((step) => (step.type === "patch" ? [step.patch] : []))
    const inFiles = played?.objects ?? []
    this.played = played
    this.#standIns = played?.secrets.standIns ?? new StandIns()
    this.namespaces = new Namespaces({
      objects,
      targets,
      patches: [...patches, ...inFiles],
      ofKubectl: played?.namespaces
    })
    this.#definitions = [...objects, ...inFiles].filter(isDefinition)
    this.images = new StandInImages(topology.programs ?? [], isGenerated)
    this.#workers = topology.workers.map(({ name }) => name)
    this.#controlPlane = controlPlane(topology)
    this.#lines = lines
  }

  /** As words of the shell: the cluster-scoped objects that must not exist before the script. */
  get newNames(): ReadonlyArray<string> {
    const { names, variables } = this.namespaces
    // No object of a kind exists while its definition is new.
    const isOfOwnKind = ({ apiVersion, kind }: ScriptObject): boolean =>
      locate(apiVersion, kind) === undefined && locate(apiVersion, kind, this.#definitions) !== undefined
    const objects = [...this.#created.values()].filter((object) => !isOfOwnKind(object)).map(nameOf)
    const namespaces = names.filter((name) => !variables.has(name)).map((name) => `namespace/${name}`)
    return [...new Set([...namespaces, ...objects])].map(shellWord)
  }

  /** The manifests of a case with one namespace name none, and kubectl gets this flag. */
  get homeFlag(): string {
    const { names } = this.namespaces
    return names.length === 1 ? `-n ${this.namespace(names[0]!)} ` : ""
  }

  /** The commands that choose the nodes which have been asked for since the last call. */
  takeChoices(): ReadonlyArray<string> {
    return this.#choices.splice(0)
  }

  /** As a word of the shell. */
  namespace(name: string): string {
    return this.namespaces.word(name)
  }

  /** The name of the variable. A node that has pods at the event `seq` is found by one of them. No two get one node. */
  node(name: string, seq: number): string {
    const known = this.#nodes.get(name)
    if (known !== undefined) return known
    const variable = `node_${this.#nodes.size + 1}`
    const pod = this.#podOn(name, seq)
    const lookUp =
      pod === undefined
        ? ["empty_node"]
        : ["node_of", this.namespace(pod.metadata.namespace), ...workloadOf(pod).map(shellWord)]
    const command = [...lookUp, ...[...this.#nodes.values()].map((chosen) => `"$${chosen}"`)].join(" ")
    this.#choices.push(`${variable}=$(${command})`, `say "$${variable} stands for "${shellWord(name)}`)
    this.#nodes.set(name, variable)
    return variable
  }

  /** As a word of the shell: the container of kind that stands for the machine, if one does. */
  containerOf(machine: string, seq: number): string | undefined {
    if (this.#controlPlane.includes(machine)) return controlPlaneContainer
    // An autoscaler adds nodes during the run.
    const isNode = this.#lines.some(({ event }) => isChange(event) && event.key === `/registry/nodes/${machine}`)
    return isNode || this.isWorker(machine) ? `"$${this.node(machine, seq)}"` : undefined
  }

  isWorker(name: string): boolean {
    return this.#workers.includes(name)
  }

  /**
   * kubectl's arguments for the object, with its namespace. A generated name is looked up first. Returns undefined for
   * a cluster-scoped object that is neither a worker nor the script's own.
   */
  target({ kind, name, namespace, resource }: Target, seq: number, onNode?: string): string | undefined {
    const type = shellWord(isCustom(resource) ? resource : kind.toLowerCase())
    if (kind === "Node" && this.isWorker(name)) return `node "$${this.node(name, seq)}"`
    if (kind === "Namespace" && this.namespaces.names.includes(name)) return `namespace ${this.namespace(name)}`
    if (namespace === "") {
      const names = [...this.#created.values()].filter((one) => one.kind === kind).map((one) => one.metadata.name)
      const own = names.sort().find((one) => (name.endsWith("*") ? one.startsWith(name.slice(0, -1)) : one === name))
      return own && `${type} ${shellWord(own)}`
    }
    const home = ` -n ${this.namespace(namespace)}`
    if (!name.endsWith("*")) return `${type} ${shellWord(name)}${home}`
    const node = onNode === undefined ? "" : ` "$${this.node(onNode, seq)}"`
    this.#choices.push(`name=$(first ${this.namespace(namespace)} ${type} ${shellWord(name.slice(0, -1))}${node})`)
    return `${type} "$name"${home}`
  }

  /** The patch as a word of the shell. */
  patch({ patch: given, target }: StepOf<"patch">, seq: number): string {
    return filledWord(JSON.stringify(this.translatedPatch(given, target.resource === "secrets", seq)))
  }

  /** With placeholders and stand-ins. */
  translatedPatch(given: unknown, isOfSecret: boolean, seq: number): unknown {
    const patch = isOfSecret ? this.#standIns.applyTo(given) : this.images.inValue(given)
    return this.#withPlaceholders(this.namespaces.withPlaceholders(patch), seq)
  }

  /** The text with a placeholder for each name of a worker in it. */
  withNodes(text: string, seq: number): string {
    return text.replaceAll(/[\w.-]*\w/g, (word) => (this.isWorker(word) ? placeholderOf(this.node(word, seq)) : word))
  }

  /** True if the script has made sure that no cluster-scoped object of that name exists but its own. */
  owns(resource: string, name: string): boolean {
    if (resource === "namespaces") return this.namespaces.names.includes(name)
    return [...this.#created.values()].some(
      ({ apiVersion, kind, metadata }) =>
        metadata.name === name && locate(apiVersion, kind, this.#definitions)?.resource === resource
    )
  }

  /** True if the kind is built in, or if a step so far has defined it. */
  serves({ apiVersion, kind }: ScriptObject): boolean {
    return locate(apiVersion, kind, this.#created.values()) !== undefined
  }

  /** kubectl's arguments for the object of a manifest. */
  reference(object: ScriptObject): string {
    const { namespace } = object.metadata
    return shellWord(nameOf(object)) + (namespace ? ` -n ${this.namespace(namespace)}` : "")
  }

  /** False for an object that a real cluster has, or that the script has created before its first step. */
  isNeeded(object: ScriptObject): boolean {
    const { kind, metadata } = object
    if (kind !== "Namespace") return !isSuppliedClass(object)
    return !this.namespaces.isCreatedFirst(metadata.name) || Object.keys(metadata).length > 1
  }

  /** The object as a file of the script has it. */
  manifestOf(object: ScriptObject, seq: number): ScriptObject {
    const reach = reachOf(object)
    if (reach !== undefined) this.reach.add(reach)
    const { namespace: _namespace, ...homeless } = object.metadata
    const metadata = this.homeFlag === "" ? object.metadata : homeless
    return this.translated({ ...object, metadata }, seq)
  }

  /** With placeholders and stand-ins. */
  translated(given: ScriptObject, seq: number): ScriptObject {
    const { apiVersion, kind, metadata } = given
    const resource = locate(apiVersion, kind, this.#definitions)?.resource ?? ""
    const object = this.played?.secrets.toCluster(given, resource) ?? given
    const name = this.namespaces.placeholder(metadata.name)
    const placed = kind === "Namespace" ? { ...object, metadata: { ...object.metadata, name } } : object
    const safe = isSecretObject(placed) ? this.#standIns.applyTo(placed) : this.images.inObject(placed)
    return this.#withPlaceholders(this.namespaces.withPlaceholders(safe), seq)
  }

  /** Returns the names of those cluster-scoped objects that no earlier step has created, and notes them. */
  takeUncreated(objects: ReadonlyArray<ScriptObject>): ReadonlyArray<string> {
    const existsBefore = ({ kind, metadata: { name } }: ScriptObject): boolean =>
      kind === "Namespace" ? this.namespaces.isCreatedFirst(name) : this.isWorker(name)
    const uncreated = objects.filter(
      (object) => !object.metadata.namespace && !existsBefore(object) && !this.#created.has(nameOf(object))
    )
    for (const object of uncreated) this.#created.set(nameOf(object), object)
    return uncreated.map(nameOf)
  }

  #withPlaceholders<Value>(value: Value, seq: number): Value {
    return mapChildren(value, (child) =>
      typeof child === "string" && this.isWorker(child)
        ? placeholderOf(this.node(child, seq))
        : this.#withPlaceholders(child, seq)
    )
  }

  /** Every node has the pods of a DaemonSet. */
  #podOn(node: string, seq: number): Pod | undefined {
    const pods = new Map<string, Pod>()
    for (const { event } of this.#lines.filter((line) => line.seq < seq)) {
      if (!isChange(event) || event.resource !== "pods") continue
      if (event.type === "object.deleted") pods.delete(event.key)
      else pods.set(event.key, event.object as Pod)
    }
    const isOfDaemonSet = ({ metadata }: Pod): boolean => metadata.ownerReferences?.[0]?.kind === "DaemonSet"
    return [...pods.values()].find((pod) => pod.spec.nodeName === node && isActive(pod) && !isOfDaemonSet(pod))
  }
}
