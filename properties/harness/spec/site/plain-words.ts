/** Rewrites the notation of the exported data for a reader of the site. */
import { isResource, kinds } from "#model/kinds.ts"
import { count } from "#properties/harness/engine/counts.ts"

const writtenObjects = /\bevent\.(pod|slice|set|job|volume|claim|route|account|status|condition|balancer)\b/g

const cachedParts: Readonly<Record<string, string>> = {
  owner: "the workload, as the informer cache has it",
  pods: "the cached pods that the owner controls and selects",
  orphans: "the list of cached pods that the owner selects and that have no controller",
  unselected: "the list of cached pods that the owner controls and does not select"
}

/** In the data, `event` is the write and `context` is the view. */
export const inPlainWords = (text: string): string =>
  text
    .replaceAll(/\bevent\.(before|previous)\b(?!\.\w)/g, "the old object")
    .replaceAll(/\bevent\.after\b(?!\.\w)/g, "the new object")
    .replaceAll(writtenObjects, "the written $1")
    .replaceAll(/\bevent\.(?=\w)/g, "the write's ")
    .replaceAll(/\bcontext\.cached\.(\w+)/g, (_, name: string) => cachedParts[name] ?? `the cached ${name}`)
    .replaceAll(/\bcontext\.(?=\w)/g, "the view's ")

/** "Creates missing pod" for "createsMissingPod". */
export const titleOf = (identifier: string): string =>
  identifier
    .replaceAll(/[A-Z](?=[a-z])/g, (letter) => ` ${letter.toLowerCase()}`)
    .replace(/^./, (first) => first.toUpperCase())

/** "ReplicaSet" for one of "replicasets". A resource of the outcomes alone, such as "traffic", has no kind. */
export const kindText = (resource: string, amount: number = 1): string => {
  if (!isResource(resource)) return amount === 1 ? resource.replace(/s$/, "") : resource
  const { kind } = kinds[resource]
  return amount === 1 ? kind : kind.slice(0, -1) + resource.slice(kind.length - 1)
}

const operators: Readonly<Record<string, string>> = {
  $only: "is exactly",
  $not: "is not",
  $oneOf: "is one of",
  $min: "is at least",
  $max: "is at most",
  $startsWith: "begins with",
  $contains: "contains"
}

/** One clause for each field that a pattern of an outcome names: "`status.replicas` is 3". */
export const clausesOf = (pattern: unknown, path: string = ""): ReadonlyArray<string> => {
  const subject = path === "" ? "the object" : `\`${path}\``
  if (pattern === null) return [`${subject} is absent`]
  if (typeof pattern === "number") return [`${subject} is ${count(pattern)}`]
  if (typeof pattern !== "object") return [`${subject} is \`${String(pattern)}\``]
  if (Array.isArray(pattern)) {
    const itemText = (item: unknown): string =>
      typeof item === "object" ? `an item in which ${clausesOf(item).join(" and ")}` : `\`${String(item)}\``
    return pattern.map((item) => `${subject} has ${itemText(item)}`)
  }
  const fields = Object.entries(pattern)
  if (fields.length === 0) return [`${subject} is present`]
  return fields.flatMap(([key, value]) => {
    if (Object.hasOwn(operators, key)) return `${subject} ${operators[key]} \`${JSON.stringify(value)}\``
    return clausesOf(value, path === "" ? key : `${path}.${key}`)
  })
}
