/** Finds the problems of a rendering without running it. Most objects repeat, so each text is examined once. */
import { join } from "node:path"
import { parseDocument } from "yaml"
import { errorFromStatus } from "#impl/client/errors.ts"
import type { Request } from "#impl/ports/api.ts"
import { isDefinition, locate } from "#model/kinds/catalogue.ts"
import type { Status } from "#model/objects/status.ts"
import { formatWarnings } from "#harness/manifests/application/format-errors.ts"
import { builtInNamesake, checkUnknownKind } from "#harness/manifests/application/kinds.ts"
import { unlessMalformed, valuesAt } from "#harness/manifests/application/objects.ts"
import { placed } from "#harness/manifests/application/prepare.ts"
import { DrivenCluster } from "#harness/manifests/helm/driven-cluster.ts"
import { danglingReferences } from "#harness/modes/manifests/values/dangling-references.ts"
import { omissions } from "#harness/modes/manifests/values/omissions.ts"
import { at, type Problem, warningAt } from "#harness/modes/manifests/values/problems.ts"
import { isEmpty } from "#harness/modes/manifests/values/setting.ts"
import type { Templates } from "#harness/modes/manifests/values/templates.ts"
import { generatedWord, wordsIn } from "#harness/modes/manifests/values/typical-values.ts"
import { clusterFor } from "#harness/manifests/cluster-description.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { manifestsOfChart } from "#harness/manifests/render/helm.ts"
import { isHook } from "#harness/objects/tools.ts"
import { type Manifest, valueOfField } from "#harness/manifests/render/manifest.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { rejectionOf } from "#harness/run/script/rejection.ts"
import type { ChosenRelease } from "#harness/manifests/kubernetes-release.ts"

export interface Examined {
  /** They have their namespaces. */
  readonly manifests: ReadonlyArray<Manifest>
  readonly problems: ReadonlyArray<Problem>
}

/** The output of one template, up to the next `---`. */
interface Part {
  readonly file: string
  readonly text: string
  readonly manifests: ReadonlyArray<Manifest>
  /** Undefined until they are needed. */
  problems: ReadonlyArray<Problem> | undefined
}

export interface Given {
  readonly chart: string
  readonly text: string
  /** The JSON of all values. */
  readonly valuesText: string
  /** Limits the API server's validation to the objects of one template. */
  readonly onlyFile?: string | undefined
}

const parts_max = 5_000
const id = "values.accepted"

const withoutIndexes = (field: string | undefined): string | undefined => field?.replace(/\[\d+\]/g, "")

const isPrerelease = (apiVersion: string): boolean => /^(?:[\w.]*k8s\.io|\w+)\/v\d(?:alpha|beta)/.test(apiVersion)

/** The API server has decoded the object, and refuses its values. */
const invalidProblem = (manifest: Manifest, status: Status): Problem | undefined => {
  const { message } = rejectionOf(errorFromStatus(status), manifest.object.kind)
  const causes = (status.details?.causes ?? [{}]).map(({ field, reason }) => ({
    field,
    reason,
    faulty: valueOfField(manifest.object, field ?? "")
  }))
  // The value of a mount, for one, needs that of its volume.
  const cause = causes.find(({ faulty }) => !JSON.stringify(faulty ?? "").startsWith(`"${generatedWord}`))
  if (cause === undefined) return undefined
  const isIncomplete = causes.some(
    ({ faulty, reason }) => reason === "FieldValueRequired" || isEmpty(faulty) || faulty === 0
  )
  return {
    key: `${manifest.file} ${withoutIndexes(cause.field)} ${cause.reason}`,
    id,
    message,
    ...at(manifest, cause.field),
    faulty: cause.faulty,
    blame: isIncomplete ? "default" : "chosen"
  }
}

const malformedProblem = (manifest: Manifest, status: Status, isUnknownField: boolean): Problem => {
  const { field, message } = rejectionOf(errorFromStatus(status), manifest.object.kind)
  // The decoder names no index of a list.
  const values = valuesAt(manifest.object, withoutIndexes(field) ?? "").map(({ value }) => value)
  const faulty =
    values.find((value) => wordsIn(value).length > 0) ?? values[0] ?? valueOfField(manifest.object, field ?? "")
  // Several keys of one misplaced mapping are one mistake.
  const place = withoutIndexes(field)?.replace(/example\.com\/.*|varied.*/, "")
  return {
    key: `${manifest.file} ${place}`,
    id,
    message,
    ...at(manifest, field),
    faulty,
    isUnknownField,
    // Without a field, the encoding of a value was refused. It may be a placeholder that the user is to replace.
    blame: field === undefined ? "default" : "always"
  }
}

/** True if a line may repeat a key of its mapping. It is much cheaper than parsing the text again. */
const mayRepeatKey = (text: string): boolean => {
  const open: Array<{ readonly column: number; readonly key: string }> = []
  for (const [, indent = "", dash = "", key = ""] of text.matchAll(/^( *)(- +)?"?([^\s:"#]+)"?:(?: |$)/gm)) {
    const column = indent.length + dash.length
    while (open.length > 0 && open.at(-1)!.column > (dash === "" ? column : indent.length)) open.pop()
    if (open.some((other) => other.column === column && other.key === key)) return true
    open.push({ column, key })
  }
  return false
}

/** Helm keeps the last value of a repeated key. kubectl and the post-renderer of Flux refuse the object. */
const repeatedKeys = ({ manifests: [manifest], text }: Part): ReadonlyArray<Problem> => {
  if (manifest === undefined || isDefinition(manifest.object) || !mayRepeatKey(text)) return []
  return parseDocument(text, { logLevel: "silent", prettyErrors: false })
    .errors.filter(({ code }) => code === "DUPLICATE_KEY")
    .map(({ pos }) => /^[^:\n]*/.exec(text.slice(pos[0]))![0])
    .filter((name) => !name.includes(generatedWord))
    .map((name) => ({
      ...warningAt(manifest, { id: "values.repeated-key", text: `has the key ${name} twice in one mapping` }),
      key: `twice ${name}`
    }))
}

const repeatedObjects = (manifests: ReadonlyArray<Manifest>): ReadonlyArray<Problem> => {
  const ordinary = manifests.filter(({ object }) => !isHook(object) && !isDefinition(object))
  return [...Map.groupBy(ordinary, ({ object }) => `${object.apiVersion} ${subjectOf(object)}`).values()].flatMap(
    ([first, second]) => {
      if (second === undefined || second.object.metadata.name.includes(generatedWord)) return []
      const message = `${subjectOf(second.object)} is rendered twice, also by ${first!.file}`
      return { key: `${second.file} repeated`, id, message, ...at(second), blame: "chosen" } as const
    }
  )
}

const unreadablePart = (file: string, text: string, { message }: BadInput): Part => {
  // A name or an API version that is left empty may only lack a value.
  const blame = /^(?: {2}name|apiVersion): *(?:""|'')?$/m.test(text) ? "default" : "always"
  const problem: Problem = { key: `${file} unreadable`, id, message, source: { file, line: 1 }, blame }
  return { file, text, manifests: [], problems: [problem] }
}

export class Validation {
  /** The number of distinct objects that the API server has examined. */
  objects = 0
  readonly #cluster: DrivenCluster
  readonly #parts = new Map<string, Part>()
  /** The manifests whose template names no namespace. */
  readonly #unplaced = new WeakSet<Manifest>()
  readonly #namespace: string
  readonly #templates: Templates

  constructor(namespace: string, templates: Templates, release?: ChosenRelease) {
    this.#cluster = new DrivenCluster({ ...clusterFor([], { nodes: 1 }).topology, ...release?.topology }, [], [])
    this.#namespace = namespace
    this.#templates = templates
    this.#cluster.nextStep()
  }

  examine({ chart, onlyFile, text, valuesText }: Given): Examined {
    if (this.#parts.size > parts_max) this.#parts.clear()
    const parts = text.split(/^(?=---\r?\n# Source: )/m).map((part) => this.#partOf(chart, part))
    const manifests = parts.flatMap((part) => part.manifests)
    const problems = parts
      .filter(({ file }) => onlyFile === undefined || file === onlyFile)
      .flatMap((part) => this.#problemsIn(part))
    // An object that cannot be read would seem to be absent.
    if (parts.some((part) => part.manifests.length === 0 && part.problems?.length)) return { manifests, problems }
    const passesOn = (file: string): boolean => this.#templates.passesOn(file)
    return {
      manifests,
      problems: [
        ...problems,
        ...repeatedObjects(manifests),
        ...unlessMalformed(() => omissions(manifests, { unplaced: this.#unplaced, valuesText, passesOn }), []),
        ...unlessMalformed(() => danglingReferences(manifests, valuesText), [])
      ]
    }
  }

  #partOf(chart: string, text: string): Part {
    const key = `${chart}\n${text}`
    if (!this.#parts.has(key)) this.#parts.set(key, this.#read(chart, text))
    return this.#parts.get(key)!
  }

  #read(chart: string, text: string): Part {
    const file = join(chart, /^# Source: [^/\n]+\/(.+)/m.exec(text)?.[1] ?? "Chart.yaml")
    try {
      const manifests = manifestsOfChart(chart, text).map((manifest) => {
        const isNamespaced = locate(manifest.object.apiVersion, manifest.object.kind)?.namespaced ?? true
        const result = { ...manifest, object: placed(manifest.object, isNamespaced, this.#namespace) }
        if (!manifest.object.metadata.namespace) this.#unplaced.add(result)
        return result
      })
      return { file, text, manifests: manifests.filter(({ object }) => !this.#isRemoved(object)), problems: undefined }
    } catch (error) {
      if (!(error instanceof BadInput)) throw error
      return unreadablePart(file, text, error)
    }
  }

  /** Without a cluster, Helm claims to have removed API versions. So those for which the chart asks are no finding. */
  #isRemoved({ apiVersion, kind }: Manifest["object"]): boolean {
    const isAsked = this.#templates.askedVersions.some((version) => version.startsWith(apiVersion))
    return isAsked && isPrerelease(apiVersion) && locate(apiVersion, kind) === undefined
  }

  #problemsIn(part: Part): ReadonlyArray<Problem> {
    part.problems ??= [...part.manifests.flatMap((manifest) => this.#problemsOf(manifest)), ...repeatedKeys(part)]
    return part.problems
  }

  #problemsOf(manifest: Manifest): ReadonlyArray<Problem> {
    const formats = formatWarnings(manifest).map((warning) => ({
      ...warningAt(manifest, { id: warning.id, field: warning.field, text: "" }),
      message: `${warning.subject}: ${warning.message}`
    }))
    const refusal = this.#refusalOf(manifest)
    return refusal === undefined ? formats : [refusal, ...formats]
  }

  #refusalOf(manifest: Manifest): Problem | undefined {
    const { file, object } = manifest
    if (isDefinition(object)) return undefined
    if (locate(object.apiVersion, object.kind) === undefined) {
      try {
        return void checkUnknownKind(manifest, [])
      } catch (error) {
        if (!(error instanceof BadInput)) throw error
        // A chart may offer a removed kind for older clusters.
        const isRemovedKind = isPrerelease(object.apiVersion) && builtInNamesake(object) === undefined
        const blame = isRemovedKind ? "default" : "chosen"
        return { key: `${file} kind`, id, message: error.message, ...at(manifest, "apiVersion"), blame }
      }
    }
    this.objects++
    const status = this.#dryRun(manifest, "Strict")
    if (status === undefined) return undefined
    if (status.code === 422) return invalidProblem(manifest, status)
    const lenient = this.#dryRun(manifest, "Ignore")
    return malformedProblem(manifest, status, lenient === undefined || lenient.code === 422)
  }

  #dryRun({ object }: Manifest, fieldValidation: "Ignore" | "Strict"): Status | undefined {
    const { namespaced, resource } = locate(object.apiVersion, object.kind)!
    const namespace = namespaced ? "default" : ""
    const body = { ...object, metadata: { ...object.metadata, ...(namespaced && { namespace }) } }
    const request = { verb: "create", resource, namespace, object: body, dryRun: true, fieldValidation }
    const result = this.#cluster.call("plimsoll", request as Request)
    // Other refusals depend on objects that a dry run does not create.
    return result.type === "status" && [400, 422, 500].includes(result.status.code) ? result.status : undefined
  }
}
