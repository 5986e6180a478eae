/**
 * The arguments and the environment that the kubelet would give to a container.
 *
 * Source: kubernetes pkg/kubelet/kubelet_pods.go makeEnvironmentVariables, third_party/forked/golang/expansion, v1.36.
 * Deviates: The controller's process gets no variables for Services, and keeps the host's PATH.
 */
import type { ApiObject } from "#model/kinds.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import type { Pod } from "#model/objects/pod.ts"
import { quantity } from "#model/objects/quantity.ts"
import { fieldOf } from "#harness/objects/demand.ts"

export type Container = Schemas["io.k8s.api.core.v1.Container"]
type Source = Schemas["io.k8s.api.core.v1.EnvVarSource"]
type Strings = Readonly<Record<string, string>>

export interface PodContext {
  readonly pod: Pod
  readonly container: Container
  /** Finds a committed object in the pod's namespace, or a Node. */
  readonly find: (resource: "secrets" | "configmaps" | "nodes", name: string) => ApiObject | undefined
}

/** These could lead a client to the user's own cluster, or hide the user's command. */
const keptVariable = /^(PATH|KUBECONFIG|KUBERNETES_(SERVICE_.*|MASTER))$/

/** The entries of a Secret or a ConfigMap. There are none if it is absent. */
export const dataOf = (object: ApiObject | undefined): ReadonlyMap<string, Buffer> => {
  const entries = (field: string, encoding: BufferEncoding): ReadonlyArray<[string, Buffer]> =>
    Object.entries((fieldOf(object, field) ?? {}) as Strings).map(([key, text]) => [key, Buffer.from(text, encoding)])
  return new Map([
    ...entries("data", object?.kind === "Secret" ? "base64" : "utf8"),
    ...entries("binaryData", "base64")
  ])
}

const podField = (pod: Pod, path: string): string => {
  const [, map, key] = /^(metadata\.\w+)\['(.*)'\]$/.exec(path) ?? []
  const value = map === undefined ? fieldOf(pod, path) : (fieldOf(pod, map) as Strings | undefined)?.[key!]
  if (Array.isArray(value)) return value.map((item) => fieldOf(item, "ip")).join(",")
  if (typeof value !== "object" || value === null) return String(value ?? "")
  return Object.entries(value)
    .map(([name, text]) => `${name}=${JSON.stringify(text)}`)
    .sort()
    .join("\n")
}

/** An absent limit is that of the node. */
const resourceField = ({ container, find, pod }: PodContext, selector: NonNullable<Source["resourceFieldRef"]>) => {
  const { containerName, divisor = "1", resource } = selector
  const owner = pod.spec.containers.find(({ name }) => name === containerName) ?? container
  const node = resource.startsWith("limits.") ? find("nodes", pod.spec.nodeName ?? "") : undefined
  const value = fieldOf(owner.resources, resource) ?? fieldOf(node, resource.replace("limits", "status.allocatable"))
  return String(Math.ceil(quantity(String(value ?? 0)) / (quantity(String(divisor)) || 1)))
}

/** The value of a variable, or of a file of the downward API. Undefined if an optional source is absent. */
export const valueFrom = (context: PodContext, source: Source): string | undefined => {
  const { configMapKeyRef, fieldRef, resourceFieldRef, secretKeyRef } = source
  if (fieldRef !== undefined) return podField(context.pod, fieldRef.fieldPath)
  if (resourceFieldRef !== undefined) return resourceField(context, resourceFieldRef)
  const { key = "", name = "" } = secretKeyRef ?? configMapKeyRef ?? {}
  return dataOf(context.find(secretKeyRef ? "secrets" : "configmaps", name))
    .get(key)
    ?.toString()
}

const expanded = (text: string, variables: ReadonlyMap<string, string>): string =>
  text.replace(/\$\$|\$\(([^)]+)\)/g, (whole, name?: string) => (name ? (variables.get(name) ?? whole) : "$"))

const variablesOf = (context: PodContext): ReadonlyMap<string, string> => {
  const { env = [], envFrom = [] } = context.container
  const variables = new Map([["HOSTNAME", context.pod.metadata.name]])
  for (const { configMapRef, prefix = "", secretRef } of envFrom) {
    const source = context.find(secretRef ? "secrets" : "configmaps", (secretRef ?? configMapRef)?.name ?? "")
    for (const [key, bytes] of dataOf(source)) variables.set(prefix + key, bytes.toString())
  }
  for (const variable of env) {
    const { name, value = "", valueFrom: source } = variable
    const text = source === undefined ? expanded(value, variables) : valueFrom(context, source)
    if (text !== undefined) variables.set(name, text)
  }
  return variables
}

export interface PodEnvironment {
  /** Those after the executable. There are none if a shell starts the program. */
  readonly args: ReadonlyArray<string>
  readonly variables: Strings
}

export const environmentOf = (context: PodContext): PodEnvironment => {
  const { args = [], command = [] } = context.container
  const variables = variablesOf(context)
  const words = [...command.slice(1), ...args]
  const isScript = /(^|\/)(ba|a|da)?sh$/.test(command[0] ?? "")
  return {
    args: isScript ? [] : words.map((word) => expanded(word, variables)),
    variables: Object.fromEntries([...variables].filter(([name]) => !keptVariable.test(name)))
  }
}

/** Leaves out each flag and variable whose value is one of the files. */
export const withoutFiles = ({ args, variables }: PodEnvironment, files: ReadonlyArray<string>): PodEnvironment => ({
  args: args.filter((word, index) => {
    const value = word.startsWith("-") && !word.includes("=") ? args[index + 1] : word.replace(/^-[^=]*=/, "")
    return !files.includes(value ?? "")
  }),
  variables: Object.fromEntries(Object.entries(variables).filter(([, value]) => !files.includes(value)))
})

const flagOf = (word: string): string | undefined => /^--?([^=]+)/.exec(word)?.[1]

/** The pod's arguments without those that the user's command line has, or gives another value. */
export const withoutOverridden = (args: ReadonlyArray<string>, own: ReadonlyArray<string>): ReadonlyArray<string> => {
  const ownFlags = new Set(own.flatMap((word) => flagOf(word) ?? []))
  const isOverridden = (word: string): boolean => ownFlags.has(flagOf(word) ?? "")
  return args.filter((word, index) => {
    if (flagOf(word) !== undefined) return !isOverridden(word)
    const previous = args[index - 1] ?? ""
    const isValue = flagOf(previous) !== undefined && !previous.includes("=")
    return isValue ? !isOverridden(previous) : !own.includes(word)
  })
}
