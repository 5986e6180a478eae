/** Finds the problems of a rendering without running it. Most objects repeat, so each text is examined once. */
import { join } from "node:path"
import { parseDocument } from "yaml"
import type { Request } from "#impl/ports/api.ts"
import { isDefinition, locate } from "#model/kinds/catalogue.ts"
import type { Status } from "#model/objects/status.ts"
import { errorFromStatus } from "#impl/client/errors.ts"
import { groupBy } from "#properties/group-by.ts"
import { formatWarnings } from "#properties/harness/application/format-errors.ts"
import { checkUnknownKind } from "#properties/harness/application/kinds.ts"
import { needsOf } from "#properties/harness/application/needs.ts"
import { placed } from "#properties/harness/application/prepare.ts"
import { declaredIn } from "#properties/harness/application/supplied.ts"
import { DrivenCluster } from "#properties/harness/modes/manifests/helm/driven-cluster.ts"
import type { Problem } from "#properties/harness/modes/manifests/values/problems.ts"
import { generatedWord } from "#properties/harness/modes/manifests/values/typical-values.ts"
import { clusterFor } from "#properties/harness/read/cluster-description.ts"
import { BadInput } from "#properties/harness/read/files/bad-input.ts"
import { manifestsOfChart } from "#properties/harness/read/manifests/helm.ts"
import { isDeployed, isHook } from "#properties/harness/read/manifests/hooks.ts"
import type { Manifest } from "#properties/harness/read/manifests/manifest.ts"
import { subjectOf } from "#properties/harness/run/script/apply.ts"
import { rejectionOf } from "#properties/harness/run/script/rejection.ts"

export interface Examined {
  /** They have their namespaces. */
  readonly manifests: ReadonlyArray<Manifest>
  readonly problems: ReadonlyArray<Problem>
}

const parts_max = 20_000

/** Names, numbers and positions differ between the combinations that meet one bug. */
const essenceOf = (message: string): string => message.replace(/"[^"]*"|\d+/g, "")

const at = (
  { file, line, lineOf, object }: Manifest,
  field?: string
): Pick<Problem, "field" | "source" | "subject"> => ({
  subject: subjectOf(object),
  field,
  source: { file, line: field === undefined ? line : lineOf(field) }
})

/** The innermost template that Helm's error names is where it failed. */
export const crashProblem = (chart: string, message: string): Problem => {
  const [, file, line = "1"] =
    [...message.matchAll(/[^\s/"(]+\/((?:charts\/\S+\/)?templates\/[^\s:"]+)(?::(\d+))?/g)].findLast(
      (match) => match[2] !== undefined || !message.includes("executing")
    ) ?? []
  const source = { file: join(chart, file ?? "Chart.yaml"), line: Number(line) }
  const key = message.includes("executing") ? `${file}:${line}` : `${file} ${essenceOf(message)}`
  // A function got null for an argument, so a switch may need a further value that is left to the user.
  const lacksValue = /invalid value; expected |wrong type for value; expected \S+ got interface \{\}/.test(message)
  return { key, id: "values.renders", message, source, blame: lacksValue ? "never" : "always" }
}

const refusalProblem = (manifest: Manifest, status: Status): Problem | undefined => {
  // Other refusals depend on objects that a dry run does not create.
  if (status.code !== 400 && status.code !== 422 && status.code !== 500) return undefined
  const { field, message } = rejectionOf(errorFromStatus(status), manifest.object.kind)
  const causes = status.details?.causes ?? []
  const isIncomplete = causes.some(
    (cause) => cause.reason === "FieldValueRequired" || /: (?:""|0|null|\[\]):/.test(cause.message ?? "")
  )
  const isMalformed = status.code !== 422
  // The value of a mount, for one, needs that of its volume.
  if (!isMalformed && causes.every((cause) => cause.message?.includes(`"${generatedWord}`))) return undefined
  let blame: Problem["blame"] = isIncomplete ? "never" : "chosen"
  if (isMalformed) blame = "always"
  const key = `${manifest.file} ${field?.replace(/\d+/g, "") ?? essenceOf(message)} ${causes[0]?.reason}`
  return { key, id: "values.accepted", message, ...at(manifest, field), blame }
}

/** Helm keeps the last value of a repeated key. kubectl and the post-renderer of Flux refuse the object. */
const repeatedKeys = (part: string, manifest: Manifest): ReadonlyArray<Problem> =>
  parseDocument(part, { logLevel: "silent", prettyErrors: false })
    .errors.filter(({ code }) => code === "DUPLICATE_KEY")
    .map(({ pos }) => /^[^:\n]*/.exec(part.slice(pos[0]))![0])
    .filter((name) => !name.includes(generatedWord))
    .map((name) => {
      const message = `${subjectOf(manifest.object)} has the key ${name} twice in one mapping`
      return {
        key: `${manifest.file} twice ${name}`,
        id: "values.repeated-key",
        message,
        ...at(manifest),
        blame: "never"
      }
    })

const repeatedObjects = (manifests: ReadonlyArray<Manifest>): ReadonlyArray<Problem> => {
  const ordinary = manifests.filter(({ object }) => !isHook(object) && !isDefinition(object))
  return [...groupBy(ordinary, ({ object }) => `${object.apiVersion} ${subjectOf(object)}`).values()].flatMap(
    ([first, second]) => {
      if (second === undefined || second.object.metadata.name.includes(generatedWord)) return []
      const message = `${subjectOf(second.object)} is rendered twice, also by ${first!.file}`
      return { key: `${second.file} repeated`, id: "values.accepted", message, ...at(second), blame: "chosen" } as const
    }
  )
}

/** An object whose name is in the values is the user's to supply. An unused one of the kind suggests a wrong name. */
const absentObjects = (manifests: ReadonlyArray<Manifest>, valuesText: string): ReadonlyArray<Problem> => {
  const objects = manifests.map(({ object }) => object)
  const present = new Set([...objects.map(subjectOf), ...declaredIn(objects, {}).keys()])
  const needs = manifests.flatMap((manifest) => needsOf(manifest.object).map((need) => ({ manifest, need })))
  const usedText = JSON.stringify(objects.map((object) => (isDefinition(object) ? 0 : { ...object, metadata: 0 })))
  return needs
    .filter(({ need }) => !present.has(subjectOf(need)) && !valuesText.includes(JSON.stringify(need.metadata.name)))
    .map(({ manifest, need }) => {
      const unused = objects.find(
        ({ kind, metadata }) => kind === need.kind && !usedText.includes(JSON.stringify(metadata.name))
      )
      const hint = unused === undefined ? "" : `; nothing uses ${subjectOf(unused)}`
      const message = `${subjectOf(manifest.object)} needs ${subjectOf(need)}, which the chart does not render${hint}`
      const key = `${manifest.file} ${need.kind} ${need.field.replace(/\d+/g, "")}`
      return { key, id: "values.complete", message, ...at(manifest, need.field), blame: unused ? "enabled" : "never" }
    })
}

/** `helm template | kubectl apply`, and an override of the namespace, then put the object apart from the others. */
const withoutNamespace = (manifests: ReadonlyArray<Manifest>, unplaced: WeakSet<Manifest>): ReadonlyArray<Problem> => {
  const namespaced = manifests.filter(
    ({ object }) =>
      object.metadata.namespace !== undefined && locate(object.apiVersion, object.kind) && isDeployed(object)
  )
  const few = namespaced.filter(
    (manifest) => unplaced.has(manifest) && !manifest.object.metadata.name.includes(generatedWord)
  )
  if (few.length > namespaced.length / 4) return []
  return few.map((manifest) => {
    const message = `${subjectOf(manifest.object)} names no namespace, unlike most objects of the chart`
    return {
      key: `${manifest.file} namespace`,
      id: "values.namespace",
      message,
      ...at(manifest, "metadata"),
      blame: "never"
    }
  })
}

export class Validation {
  /** The number of distinct objects that the API server has examined. */
  objects = 0
  readonly #cluster = new DrivenCluster(clusterFor([], { nodes: 1 }).topology, [], [])
  readonly #parts = new Map<string, Examined>()
  /** The manifests whose template names no namespace. */
  readonly #unplaced = new WeakSet<Manifest>()
  readonly #namespace: string
  readonly #askedVersions: ReadonlyArray<string>

  /** Without a cluster, Helm claims to have removed API versions. So those in `askedVersions` are no finding. */
  constructor(namespace: string, askedVersions: ReadonlyArray<string>) {
    this.#namespace = namespace
    this.#askedVersions = askedVersions
    this.#cluster.nextStep()
  }

  /** `valuesText` is the JSON of all values. */
  examine(chart: string, text: string, valuesText: string): Examined {
    if (this.#parts.size > parts_max) this.#parts.clear()
    const parts = text.split(/^(?=---\r?\n# Source: )/m).map((part) => {
      const key = `${chart}\n${part}`
      if (!this.#parts.has(key)) this.#parts.set(key, this.#examinePart(chart, part))
      return this.#parts.get(key)!
    })
    const manifests = parts.flatMap((part) => part.manifests)
    const problems = parts.flatMap((part) => part.problems)
    if (problems.some(({ id }) => id === "values.accepted")) return { manifests, problems }
    return {
      manifests,
      problems: [
        ...problems,
        ...repeatedObjects(manifests),
        ...withoutNamespace(manifests, this.#unplaced),
        ...absentObjects(manifests, valuesText)
      ]
    }
  }

  #examinePart(chart: string, part: string): Examined {
    try {
      const manifests = manifestsOfChart(chart, part).map((manifest) => {
        const isNamespaced = locate(manifest.object.apiVersion, manifest.object.kind)?.namespaced ?? true
        const result = { ...manifest, object: placed(manifest.object, isNamespaced, this.#namespace) }
        if (!manifest.object.metadata.namespace) this.#unplaced.add(result)
        return result
      })
      const served = manifests.filter(({ object }) => !this.#isRemoved(object))
      const problems = served.flatMap((manifest) => this.#problemsOf(manifest))
      return {
        manifests: served,
        problems: [
          ...problems,
          ...served.slice(0, 1).flatMap((first) => (isDefinition(first.object) ? [] : repeatedKeys(part, first)))
        ]
      }
    } catch (error) {
      if (!(error instanceof BadInput)) throw error
      const file = join(chart, /^# Source: [^/\n]+\/(.+)/m.exec(part)?.[1] ?? "Chart.yaml")
      // A name that is left empty may only lack a value.
      const blame = /^ {2}name: *(?:""|'')?$/m.test(part) ? "never" : "always"
      const key = `${file} ${essenceOf(error.message.replaceAll(chart, ""))}`
      return {
        manifests: [],
        problems: [{ key, id: "values.accepted", message: error.message, source: { file, line: 1 }, blame }]
      }
    }
  }

  #isRemoved({ apiVersion, kind }: Manifest["object"]): boolean {
    const isAsked = this.#askedVersions.some((version) => version.startsWith(apiVersion))
    return (
      isAsked && /^[\w.]*(?:k8s\.io|^\w+)\/v\d(?:alpha|beta)/.test(apiVersion) && locate(apiVersion, kind) === undefined
    )
  }

  /** Throws BadInput for a kind that no cluster has. */
  #problemsOf(manifest: Manifest): ReadonlyArray<Problem> {
    const { file, object } = manifest
    const formats = formatWarnings(manifest).map(({ field, id, message, subject }): Problem => ({
      key: `${file} ${field?.replace(/\d+/g, "")} format`,
      id,
      message: `${subject}: ${message}`,
      ...at(manifest, field),
      blame: "never"
    }))
    const located = locate(object.apiVersion, object.kind)
    if (located === undefined) checkUnknownKind(manifest, [])
    if (located === undefined || isDefinition(object)) return formats
    const namespace = located.namespaced ? "default" : ""
    const body = { ...object, metadata: { ...object.metadata, ...(located.namespaced && { namespace }) } }
    const request = {
      verb: "create",
      resource: located.resource,
      namespace,
      object: body,
      dryRun: true,
      fieldValidation: "Strict"
    }
    const result = this.#cluster.call("plimsoll", request as Request)
    this.objects++
    const refusal = result.type === "status" ? refusalProblem(manifest, result.status) : undefined
    return refusal === undefined ? formats : [refusal, ...formats]
  }
}
