/** Says the resources and the patterns of a case in words. */
import { isResource, kinds } from "#model/kinds.ts"
import { count } from "#harness/counts.ts"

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
