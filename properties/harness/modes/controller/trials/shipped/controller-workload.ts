/** Finds the workload of the manifests whose pod the controller's process stands in for. */
import type { ScriptObject } from "#model/events/steps.ts"
import { isDefinition } from "#model/kinds/catalogue.ts"
import { isValidImageName } from "#model/objects/image-name.ts"
import { selects } from "#model/objects/label-selector.ts"
import type { GivenContainer } from "#model/objects/pod.ts"
import { accountUserName, actionOn, type Policy, type Rule, ruleAllows, rulesOf } from "#model/objects/rbac.ts"
import { serviceHost } from "#model/objects/webhook-url.ts"
import { type PodTemplate, resourceOf, templateOf, valuesAt } from "#harness/manifests/application/objects.ts"
import { certManagerGroup, isStandIn } from "#harness/manifests/application/stand-in-definitions.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { BadInput } from "#harness/files/bad-input.ts"

type Objects = ReadonlyArray<ScriptObject>

/** Plain data, so that it can be sent to a worker. */
export interface Shipped {
  readonly workload: ScriptObject
  readonly container: string
  readonly account: string
  /** True if the process acts as an administrator instead of as its ServiceAccount. */
  readonly isAdministrator: boolean
  /** By "NAME.NAMESPACE.svc:PORT": the container's port behind each of its Services. */
  readonly webhookPorts: ReadonlyMap<string, number>
  /** False if the controller issues certificates itself. */
  readonly needsIssuer: boolean
  /** Files that another container would write. The arguments and variables that name one are left out. */
  readonly absentFiles?: ReadonlyArray<string>
}

export interface Wanted {
  /** "NAME" or "NAME/CONTAINER". */
  readonly name: string | undefined
  readonly isAdministrator: boolean
}

const workloadKinds = ["Deployment", "StatefulSet", "DaemonSet"]

const podOf = (workload: ScriptObject): PodTemplate => templateOf(workload)?.template ?? {}

const accountOf = (workload: ScriptObject): string =>
  podOf(workload).spec?.serviceAccountName || podOf(workload).spec?.serviceAccount || "default"

const policyOf = (objects: Objects): Policy => {
  const all = (resource: string): Objects => objects.filter((object) => resourceOf(object) === resource)
  const keyOf = ({ metadata }: ScriptObject): string => [metadata.namespace, metadata.name].filter(Boolean).join("/")
  return { all, get: (resource, key) => all(resource).find((object) => keyOf(object) === key) }
}

/** The rules that the manifests give to the workload's ServiceAccount, in any namespace. */
export const rulesFor = (workload: ScriptObject, objects: Objects): ReadonlyArray<Rule> => {
  const user = { name: accountUserName(workload.metadata.namespace!, accountOf(workload)), groups: [] }
  const namespaces = new Set(objects.map(({ metadata }) => metadata.namespace ?? ""))
  const policy = policyOf(objects)
  return [...new Set([...namespaces].flatMap((namespace) => rulesOf(policy, user, namespace).rules))]
}

const isBound = (workload: ScriptObject, objects: Objects): boolean =>
  objects
    .filter(({ kind }) => kind === "RoleBinding" || kind === "ClusterRoleBinding")
    .flatMap((binding) => valuesAt(binding, "subjects"))
    .some(({ value }) => fieldOf(value, "kind") === "ServiceAccount" && fieldOf(value, "name") === accountOf(workload))

const watchesDefinition = (workload: ScriptObject, objects: Objects): boolean => {
  const rules = rulesFor(workload, objects)
  return objects
    .filter((object) => isDefinition(object) && !isStandIn(object))
    .map((definition) => ["spec.group", "spec.names.plural"].map((path) => String(fieldOf(definition, path))))
    .some(([group, plural]) => rules.some((rule) => ruleAllows(rule, actionOn("watch", group!, plural!))))
}

const namesOf = (objects: Objects): string => objects.map(({ metadata }) => metadata.name).join(", ")

/** A controller needs permissions, so a workload without a binding is none. */
const onlyCandidate = (workloads: Objects, objects: Objects): ScriptObject | undefined => {
  const bound = workloads.filter((workload) => isBound(workload, objects))
  const watching = bound.filter((workload) => watchesDefinition(workload, objects))
  const candidates = watching.length > 0 ? watching : bound
  if (candidates.length <= 1) return candidates[0]
  throw new BadInput({ message: `choose the controller's Deployment with --deployment: ${namesOf(candidates)}` })
}

const namedWorkload = (name: string, workloads: Objects): ScriptObject => {
  const found = workloads.find(({ metadata }) => metadata.name === name)
  if (found !== undefined) return found
  const known = workloads.length === 0 ? "the manifests have none" : `expected ${namesOf(workloads)}`
  throw new BadInput({ message: `--deployment ${name}: there is no such Deployment; ${known}` })
}

const containerOf = (workload: ScriptObject, given: string | undefined): GivenContainer => {
  const { metadata, spec } = podOf(workload)
  const containers = spec?.containers ?? []
  const usual = [metadata?.annotations?.["kubectl.kubernetes.io/default-container"], "manager", "controller"]
  const name = given ?? usual.find((candidate) => containers.some((container) => container.name === candidate))
  const found = containers.filter((container) =>
    name === undefined ? !container.name.endsWith("-proxy") : container.name === name
  )
  if (found.length === 1) return found[0]!
  const choices = containers.map((container) => `${workload.metadata.name}/${container.name}`).join(", ")
  throw new BadInput({ message: `choose the controller's container with --deployment: ${choices}` })
}

/** Undefined if the port belongs to another container. */
const portBehind = (target: unknown, container: GivenContainer, pod: PodTemplate): number | undefined => {
  const declared = ({ ports = [] }: GivenContainer): number | undefined =>
    ports.find(({ containerPort, name }) => name === target || containerPort === target)?.containerPort
  if (declared(container) !== undefined) return declared(container)
  const isOfOther = pod.spec!.containers.some((other) => declared(other) !== undefined)
  return typeof target === "number" && !isOfOther ? target : undefined
}

const webhookPortsOf = (workload: ScriptObject, container: GivenContainer, all: Objects): Map<string, number> => {
  const pod = podOf(workload)
  const { namespace = "" } = workload.metadata
  const ports = new Map<string, number>()
  for (const service of all.filter(({ kind, metadata }) => kind === "Service" && metadata.namespace === namespace)) {
    const matchLabels = fieldOf(service, "spec.selector") as Record<string, string> | undefined
    if (!matchLabels || !selects({ matchLabels }, pod.metadata?.labels ?? {})) continue
    for (const { value } of valuesAt(service, "spec.ports")) {
      const port = Number(fieldOf(value, "port"))
      const target = portBehind(fieldOf(value, "targetPort") ?? port, container, pod)
      if (target !== undefined) ports.set(serviceHost({ name: service.metadata.name, namespace, port }), target)
    }
  }
  return ports
}

/** Undefined if no name is given and no workload has a role. Throws BadInput. */
export const findController = (objects: Objects, { isAdministrator, name }: Wanted): Shipped | undefined => {
  const workloads = objects.filter((object) => workloadKinds.includes(object.kind) && resourceOf(object) !== undefined)
  const [workloadName, containerName] = name?.split("/") ?? []
  const workload =
    workloadName === undefined ? onlyCandidate(workloads, objects) : namedWorkload(workloadName, workloads)
  if (workload === undefined) return undefined
  const container = containerOf(workload, containerName)
  const issuing = { ...actionOn("update", certManagerGroup, "certificates"), subresource: "status" }
  const hasOwnDefinition = objects.some((one) => fieldOf(one, "spec.group") === certManagerGroup && !isStandIn(one))
  return {
    workload,
    container: container.name,
    account: accountOf(workload),
    isAdministrator,
    webhookPorts: webhookPortsOf(workload, container, objects),
    needsIssuer: !hasOwnDefinition || !rulesFor(workload, objects).some((rule) => ruleAllows(rule, issuing))
  }
}

/** A build replaces a placeholder such as "ko://…" or "${IMG}". Returns the same object if it has none. */
export const withValidImages = (workload: ScriptObject): ScriptObject => {
  const copy = structuredClone(workload)
  const { containers = [], initContainers = [] } = podOf(copy).spec ?? {}
  const placeholders = [...containers, ...initContainers].filter(({ image }) => !isValidImageName(image))
  for (const container of placeholders) Object.assign(container, { image: "controller:latest" })
  return placeholders.length === 0 ? workload : copy
}
