/** Turns a parsed document into manifests: objects that know their file and the line of each field. */
import { isRecord } from "#model/objects/record.ts"
import { badInputAt, childOf, type Located, type Path } from "#harness/files/documents.ts"
import { asApplied, isRecreatedFrom, type ManifestObject } from "#harness/objects/exported.ts"
import { isHook } from "#harness/objects/tools.ts"
import { withoutSops } from "#harness/manifests/render/sops.ts"
import { noteGiven } from "#harness/processes/outlet.ts"
import { plural } from "#harness/counts.ts"

/** MaxGeneratedNameLength. */
const generatedPrefix_max = 58

export interface Manifest {
  readonly object: ManifestObject
  readonly file: string
  readonly line: number
  readonly hint?: Located["hint"]
  /** The path of the Helm chart that it was rendered from. */
  readonly chart?: string
  /** The directory of the kustomization that it was built from. */
  readonly kustomization?: string
  /** True if it comes from the output of `kubectl get`. */
  readonly isExported?: boolean
  /**
   * The line of a field as the API server names it, such as `spec.containers[0].image` or `metadata.labels[app]`, or
   * of its nearest ancestor that exists.
   */
  lineOf(fieldPath: string): number
}

/** The path that the user gave for it, or its file in such a directory. */
export const originOf = ({ chart, file, kustomization }: Manifest): string => chart ?? kustomization ?? file

/** Follows a field path through the object, because a key of a map may contain dots. */
const pathIn = (value: unknown, fieldPath: string): Path => {
  const rest = fieldPath.replace(/^\./, "")
  const bracket = /^\[([^\]]*)\]/.exec(rest)
  const key =
    bracket?.[1] ??
    Object.keys(isRecord(value) ? value : {})
      .filter((one) => one !== "" && rest.startsWith(one) && /^(?:$|[.[])/.test(rest.slice(one.length)))
      .sort((a, b) => b.length - a.length)[0]
  if (key === undefined || typeof value !== "object" || value === null) return []
  const inner = pathIn((value as Record<string, unknown>)[key], rest.slice(bracket?.[0].length ?? key.length))
  return [Array.isArray(value) ? Number(key) : key, ...inner]
}

/** The value of a field as the API server names it. Undefined if the object lacks the field. */
export const valueOfField = (object: ManifestObject, fieldPath: string): unknown => {
  const path = pathIn(object, fieldPath)
  const withoutPunctuation = (text: string): string => text.replace(/[.[\]]/g, "")
  if (withoutPunctuation(path.join("")) !== withoutPunctuation(fieldPath)) return undefined
  return path.reduce<unknown>((inner, key) => Object(inner)[key], object)
}

const requireString = (at: Located, what: string, ...path: Path): void => {
  const { value } = childOf(at, ...path)
  if (typeof value === "string" && value !== "") return
  throw badInputAt(
    at,
    path,
    value === undefined || value === null || value === ""
      ? `${what} has no ${path.join(".")}`
      : `${path.join(".")} of ${what} must be a string, found ${JSON.stringify(value)}; put it in quotes`
  )
}

/** The objects of a document: itself, or the items of a list. The items of a RoleList may leave out their kind. */
export const objectsIn = (at: Located): ReadonlyArray<Manifest> => {
  const { value, file, lineAt } = at
  if (!isRecord(value)) {
    // Stray text may be a part of a Secret, so the message does not quote it.
    const found = Array.isArray(value) ? "a list; separate objects with ---" : "a scalar"
    throw badInputAt(at, [], `expected a Kubernetes object, found ${found}`)
  }
  const { kind, apiVersion, items, metadata } = value
  noteGiven(value)
  if (kind === undefined && Array.isArray(value["steps"]) && "manifests" in value) {
    throw badInputAt(
      at,
      [],
      `this is a scenario, not a manifest; use plimsoll run ${file}, and name it ` +
        "*.scenario.yaml so that it is skipped in a directory"
    )
  }
  requireString(at, "the object", "kind")
  if (String(kind).endsWith("List") && (Array.isArray(items) || items === null || kind === "List")) {
    if (!Array.isArray(items ?? [])) throw badInputAt(at, ["items"], "items must be a list")
    const shared = kind === "List" ? {} : { apiVersion, kind: String(kind).slice(0, -"List".length) }
    return ((items as ReadonlyArray<unknown> | null) ?? []).flatMap((item, index) =>
      objectsIn({ ...childOf(at, "items", index), value: isRecord(item) ? { ...shared, ...item } : item })
    )
  }
  if (String(apiVersion).startsWith("kustomize.config.k8s.io/")) {
    throw badInputAt(at, [], "this is a kustomization, not a manifest; give its directory with -k")
  }
  requireString(at, `the ${kind}`, "apiVersion")
  if (isRecord(metadata) && metadata["name"] === undefined && metadata["generateName"] !== undefined) {
    // Each run of such a hook replaces the previous one, so one name suffices.
    const named = { ...metadata, name: `${String(metadata["generateName"]).slice(0, generatedPrefix_max)}hook` }
    if (isHook({ metadata: named })) return objectsIn({ ...at, value: { ...value, metadata: named } })
    throw badInputAt(at, ["metadata", "generateName"], `the ${kind} needs metadata.name: apply cannot use generateName`)
  }
  requireString(at, `the ${kind}`, "metadata", "name")
  const lineOf = (fieldPath: string): number => lineAt(pathIn(value, fieldPath))
  return [
    {
      object: value as ManifestObject,
      file,
      hint: at.hint,
      get line() {
        return lineAt([])
      },
      lineOf
    }
  ]
}

/** Such a Node is a part of the cluster, and no manifest. */
export const describesNode = ({ kind, status }: ManifestObject): boolean =>
  kind === "Node" && isRecord(status) && isRecord(status["allocatable"])

/** Undoes `kubectl get`: drops the objects that controllers create, and the fields that a cluster sets. */
export const forApply = (manifests: ReadonlyArray<Manifest>): ReadonlyArray<Manifest> => {
  const isRecreated = isRecreatedFrom(manifests.map(({ object }) => object))
  return manifests
    .filter(({ object }) => !isRecreated(object))
    .map((one) => {
      if (describesNode(one.object)) return one
      const isExported = "uid" in one.object.metadata
      return { ...one, object: withoutSops(asApplied(one.object)), ...(isExported && { isExported }) }
    })
}

/** What `forApply` drops, if anything. */
export const droppedFrom = (manifests: ReadonlyArray<Manifest>): ReadonlyArray<string> => {
  const objects = manifests.map(({ object }) => object).filter((object) => !describesNode(object))
  const exported = objects.filter((object) => asApplied(object) !== object)
  if (exported.length === 0) return []
  const dropped = [...Map.groupBy(exported.filter(isRecreatedFrom(objects)), ({ kind }) => kind)]
  const lost = ["each object's status", ...dropped.map(([kind, { length }]) => plural(length, kind))].join(", ")
  const hasPods = exported.some(({ kind }) => kind === "Pod")
  return [
    `the input is an export, and was applied as manifests without ${lost}`,
    ...(hasPods ? ["with the Nodes of its pods, check -f, run and serve keep the pods' places and health"] : [])
  ]
}
