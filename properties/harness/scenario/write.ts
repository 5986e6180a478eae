/** Writes a counterexample of `check -f` as a scenario file. */
import { existsSync, statSync } from "node:fs"
import { dirname, relative, resolve, sep } from "node:path"
import { isDeepStrictEqual } from "node:util"
import { Document, isMap, isSeq } from "yaml"
import {
  type Accepted,
  isSteered,
  type RequirementName,
  type Script,
  type ScriptObject,
  type Step,
  type StepOf,
  type Target
} from "#model/events/steps.ts"
import { isBelow } from "#harness/files/paths.ts"
import { subjectOf } from "#harness/run/script/awaiting.ts"
import { withPreexisting } from "#harness/manifests/application/deployed.ts"
import { targetOf } from "#harness/manifests/application/objects.ts"
import { rerunOf } from "#harness/manifests/application/placement.ts"
import type { Application } from "#harness/manifests/application/prepare.ts"
import type { Filter } from "#harness/checks/selection.ts"
import { packageFile } from "#harness/package-files.ts"
import { isUpgrade } from "#harness/manifests/application/upgrade-steps.ts"
import type { ClusterDescription } from "#harness/manifests/cluster-description/schema.ts"
import { nameOf } from "#harness/files/bad-input.ts"
import { shownUrl } from "#harness/manifests/gitops/sources.ts"
import type { ReleaseCounts } from "#harness/manifests/release-report.ts"
import type { ChartOptions } from "#harness/manifests/render/helm.ts"
import { type Manifest, originOf } from "#harness/manifests/render/manifest.ts"
import type { ControllerFault } from "#harness/scenario/controller-faults.ts"
import type { AimedStep } from "#harness/scenario/effects.ts"
import { findKind, namespacesOf } from "#harness/scenario/names.ts"
import { forms } from "#harness/scenario/schema.ts"
import { digestsOf } from "#harness/files/digests.ts"
import { storableSettings } from "#harness/scenario/secret-settings.ts"
import { fileOf, type PropertySource } from "#harness/options/property-source.ts"

/** "1m30s". */
const durationText = (ms: number): string => {
  if (ms % 1000 !== 0) return `${ms}ms`
  const [minutes, seconds] = [Math.floor(ms / 60_000), (ms % 60_000) / 1000]
  if (minutes === 0) return `${seconds}s`
  return seconds === 0 ? `${minutes}m` : `${minutes}m${seconds}s`
}

type Objects = Pick<Application, "objects">

const targetFields = (
  { kind, name, namespace, resource }: Target,
  application: Objects
): { readonly target: string; readonly namespace?: string } => ({
  target: `${findKind(kind, application)?.resource === resource ? kind.toLowerCase() : resource}/${name}`,
  ...(namespace !== "" && namespacesOf(kind, name, application).join() !== namespace && { namespace })
})

const placeFields = (step: Step, targets: ReadonlyArray<Target>, application: Objects): object => {
  const fields = targets.map((target) => targetFields(target, application))
  const names = fields.map(({ target }) => target)
  const namespace = fields.find((field) => field.namespace !== undefined)?.namespace
  return {
    [step.type === "loseZone" ? "zoneOf" : "nodeOf"]: names.length === 1 ? names[0] : names,
    ...(namespace && { namespace })
  }
}

/** The fields of an `apply` step that can refer to the manifests instead of repeating their objects. */
const referringFields = (step: StepOf<"apply">, application: Objects, hasVersions: boolean): object | undefined => {
  if (hasVersions && step.prune === true) return { version: isUpgrade(step) ? "new" : "old", prune: true }
  const [job] = step.objects ?? []
  const own = job && application.objects.find((object) => object.kind === "Job" && subjectOf(object) === subjectOf(job))
  if (own === undefined || !isDeepStrictEqual(step, rerunOf(own))) return undefined
  const { target, ...rest } = targetFields(targetOf(own), application)
  return { recreate: target, ...rest }
}

/** The fields of the step's long form. */
const fieldsOf = (step: Step, application: Objects): Readonly<Record<string, unknown>> => {
  if (step.type === "inject") {
    const { at_ms: _at, duration_ms, id: _id, ...fields } = step.fault as typeof step.fault & { duration_ms?: number }
    const { atWrite } = step
    return {
      ...fields,
      ...(duration_ms !== undefined && { for: durationText(duration_ms) }),
      ...(atWrite && { atWrite })
    }
  }
  if (step.type === "steer") {
    const { targets, type: _type, ...fields } = step
    const references = targets.map(({ kind, name }) => `${kind.toLowerCase()}/${name}`)
    return { targets: references, namespace: targets[0]?.namespace, ...fields }
  }
  const entries = Object.entries(step).flatMap(([key, value]: [string, unknown]): Array<[string, unknown]> => {
    switch (key) {
      case "type":
      case "blocks":
        return []
      case "target":
        return Object.entries(targetFields(value as Target, application))
      case "placeOf":
        return Object.entries(placeFields(step, value as ReadonlyArray<Target>, application))
      case "node":
      case "zone":
        return value === "" ? [] : [[key, value]]
      case "objects":
        return [["manifests", value]]
      case "patchType":
        return [["type", value]]
      case "cascade":
        return [[key, String(value).toLowerCase()]]
      case "cpu_m":
        return [["cpu", `${String(value)}m`]]
      case "memory_mib":
        return [["memory", `${String(value)}Mi`]]
      default:
        return [key.endsWith("_ms") ? [key.slice(0, -3), durationText(value as number)] : [key, value]]
    }
  })
  const isBackground = (step.type === "drain" || step.type === "upgrade") && step.blocks !== true
  return { ...Object.fromEntries(entries), ...(isBackground && { background: true }) }
}

/** The shortest form of the step. */
export const writtenStep = (step: Step, application: Objects, more: object = {}): unknown => {
  const fields: Readonly<Record<string, unknown>> = { ...fieldsOf(step, application), ...more }
  const [key, other] = Object.keys(fields)
  const isShort = step.type in forms && other === undefined && key === forms[step.type as keyof typeof forms].short
  return key === undefined ? step.type : { [step.type]: isShort ? fields[key] : fields }
}

/** The flags of `check -f`, and what it read from them. */
export interface Origin {
  readonly flags: ChartOptions & {
    readonly filename: ReadonlyArray<string>
    readonly cluster: string | undefined
    readonly kubernetes?: string | undefined
    readonly namespace: string | undefined
    readonly properties: PropertySource | undefined
    readonly allProperties: boolean
    /** True if the paths declare releases of a GitOps tool. */
    readonly hasReleases?: boolean
    readonly source?: ReadonlyArray<string>
    readonly environment?: string | undefined
    readonly destination?: string | undefined
    readonly helmTimeout?: number
    readonly only: ReadonlyArray<string>
    readonly skip: ReadonlyArray<string>
  }
  readonly manifests: ReadonlyArray<Manifest>
  readonly cluster: ClusterDescription | undefined
  readonly application: Pick<Application, "helm" | "objects"> & Partial<Pick<Application, "topology">>
  readonly releases?: ReleaseCounts | undefined
  /** The old version, if the run begins with it: a commit, or paths. */
  readonly from?: string | ReadonlyArray<string> | undefined
  /** The paths whose objects the scenario contains, because it cannot refer to them. */
  readonly copied?: ReadonlyArray<string>
}
export interface Counterexample {
  readonly broken: { readonly id: string; readonly says: string }
  readonly steps: ReadonlyArray<Step>
  readonly seed: number
  readonly requires: ReadonlyArray<RequirementName>
  readonly accepted?: ReadonlyArray<Accepted>
  /** These are written in place of the steps. */
  readonly aimed?: ReadonlyArray<AimedStep>
  /** True if its run checked only the violated property. */
  readonly isSwept?: boolean
  readonly isOnKubernetes?: boolean | undefined
}

/** Standard input and pipes cannot be read again. */
export const isStream = (path: string): boolean =>
  path === "-" || /^\/(?:dev\/(?:stdin|fd\/)|proc\/)/.test(path) || (existsSync(path) && statSync(path).isFIFO())

export const pathFrom = (file: string, path: string): string =>
  relative(dirname(resolve(file)), resolve(path))
    .split(sep)
    .join("/") || "."

export const documentText = (
  file: string,
  { id, says }: Counterexample["broken"],
  command: string,
  settings: object
): string => {
  const document = new Document(settings, { aliasDuplicateObjects: false, compat: "yaml-1.1" })
  const list = document.get("steps")
  for (const step of isSeq(list) ? list.items : []) {
    const value = isMap(step) ? step.items[0]!.value : undefined
    const turns = isMap(value) ? value.get("turns") : undefined
    if (isSeq(turns)) for (const turn of turns.items.filter(isMap)) turn.flow = true
    else if ((isMap(value) && !value.has("manifests")) || isSeq(value)) value.flow = true
  }
  // A path outside the project would be wrong on any other machine.
  const schemas = [packageFile("docs/scenario.schema.json"), resolve("node_modules/plimsoll/docs/scenario.schema.json")]
  const schema = schemas.findLast((path) => isBelow(path, resolve(".")) && existsSync(path))
  return [
    ...(schema === undefined ? [] : [`# yaml-language-server: $schema=${pathFrom(file, schema)}`]),
    `# A counterexample to ${id}: ${says.replace(/\s+/g, " ")}`,
    `# Run it with \`plimsoll ${command}\`.${"directory" in settings ? "" : " Paths are relative to this file."}`,
    document.toString({ lineWidth: 0 })
  ].join("\n")
}

/** True if --set cannot be stored, or if a pipe gave releases, or a chart whose hooks need the other files. */
const needsObjects = ({ flags, manifests }: Origin): boolean => {
  const { filename, hasReleases = false } = flags
  return (
    (hasReleases && filename.some(isStream)) ||
    (filename.includes("-") && withPreexisting(manifests) !== manifests) ||
    storableSettings({ ...flags, filename: filename.filter((path) => !isStream(path)) }) === undefined
  )
}

/** What the scenario of a finding deploys. `old` is present if its run begins with the old version. */
export const originFor = (current: Origin, old: Origin | undefined): Origin => {
  if (old === undefined) return current
  if (old.from === undefined || needsObjects(current) || current.flags.filename.some(isStream)) {
    return inlined({ ...old, copied: [...current.flags.filename, ...(current.flags.values ?? [])] })
  }
  const objects = [...old.application.objects, ...current.application.objects]
  return { ...current, from: old.from, application: { objects } }
}

const gitOpsFields = (file: string, { flags, releases }: Origin): object => {
  const { destination, environment, source = [] } = flags
  const sources = source
    .map((pair) => pair.split(/=(.*)/s))
    .map(([name = "", path = ""]) => [shownUrl(name), pathFrom(file, path)])
  const notRendered = releases?.absent.map(({ name }) => name) ?? []
  return {
    ...(sources.length > 0 && { sources: Object.fromEntries(sources) }),
    environment,
    destination,
    releases: releases?.changed,
    ...(notRendered.length > 0 && { notRendered })
  }
}

const writtenSteps = ({ aimed, steps }: Counterexample, { application, from }: Origin): ReadonlyArray<unknown> =>
  (aimed ?? steps.map((step) => ({ step, mustAffect: false }))).map(({ mustAffect, step }) => {
    const referring = step.type === "apply" ? referringFields(step, application, from !== undefined) : undefined
    return referring === undefined
      ? writtenStep(step, application, mustAffect ? { mustAffect } : {})
      : { apply: referring }
  })

/** The text of the scenario. Its paths are relative to `file`. */
export const scenarioText = (file: string, found: Counterexample, given: Origin): string => {
  const { accepted = [], broken, requires, seed } = found
  const origin = needsObjects(given) ? inlined(given) : given
  const { application, cluster, flags, from, manifests } = origin
  const fromHere = (path: string): string => pathFrom(file, path)
  const { allProperties, filename, namespace, release, skip, values = [] } = flags
  const set = storableSettings(flags)!
  const copied = digestsOf(origin.copied ?? []).map((digest) => ({ ...digest, path: fromHere(digest.path) }))
  const properties = fileOf(flags.properties)
  const ofWaits = found.steps.some(({ type }) => type === "wait") ? ["app.step-succeeds"] : []
  const only = found.isSwept === true ? [broken.id, ...ofWaits] : flags.only
  return documentText(file, broken, found.isOnKubernetes === true ? "run FILE --on-kubernetes" : "run FILE", {
    cluster: flags.cluster === undefined || isStream(flags.cluster) ? cluster : fromHere(flags.cluster),
    kubernetes: flags.kubernetes,
    namespace,
    manifests: [...new Set(filename)].flatMap((path): ReadonlyArray<unknown> =>
      !isStream(path)
        ? [fromHere(path)]
        : manifests.filter((one) => one.file === nameOf(path)).map(({ object }) => object)
    ),
    ...(copied.length > 0 && { copiedFrom: copied }),
    gitops: flags.hasReleases === true ? gitOpsFields(file, origin) : undefined,
    from: typeof from === "object" ? from.map(fromHere) : from,
    allow: flags.allow,
    ...(values.length > 0 && { values: values.map(fromHere) }),
    ...(set.length > 0 && { set }),
    release,
    // Without the chart, the scenario holds what Helm sent.
    helm: application.helm && (manifests.some(({ file }) => file !== nameOf("-")) || application.helm),
    helmTimeout: (application.helm ?? from) && flags.helmTimeout !== 300 ? flags.helmTimeout : undefined,
    ...(requires.length > 0 && { requirements: requires }),
    properties: properties && fromHere(properties),
    ...(allProperties && !isSteered(found.steps) && { allProperties }),
    ...(only.length > 0 && { only }),
    ...(skip.length > 0 && { skip }),
    ...(accepted.length > 0 && { accepted }),
    seed,
    steps: writtenSteps(found, origin)
  })
}

/** The same origin for manifests whose files cannot be read again, so that a scenario contains their objects. */
const inlined = ({ flags, manifests, ...origin }: Origin): Origin => ({
  ...origin,
  flags: { ...flags, filename: ["-"], values: [], set: [], release: undefined, hasReleases: false },
  from: undefined,
  copied: [...flags.filename, ...(flags.values ?? []), ...(origin.copied ?? [])],
  manifests: withPreexisting(manifests).map((manifest) => ({ ...manifest, file: nameOf("-") }))
})

export interface ControllerCounterexample
  extends Omit<Counterexample, "requires">, Pick<Origin, "application" | "cluster" | "manifests"> {
  readonly faults: ReadonlyArray<ControllerFault>
  readonly namespace: string | undefined
  readonly checks: Pick<Script, "requires" | "expectations" | "checksCluster">
  readonly choice: Filter
  /** A file of expectations or module of properties that `checks` does not contain. */
  readonly properties: string | undefined
  readonly chart: ChartOptions
  /** False for a sample that the first step does not create as it is. */
  readonly isKept: (manifest: Manifest) => boolean
  /** The objects of the first step that the manifests lack. */
  readonly added: ReadonlyArray<ScriptObject>
  /** The scenario that the manifests may be written in. */
  readonly source: string | undefined
}

/** A file, chart or kustomization is named if all its objects are kept. Otherwise the kept ones are written out. */
const keptManifests = (file: string, { isKept, manifests, source }: ControllerCounterexample): ReadonlyArray<unknown> =>
  [...Map.groupBy(manifests, originOf)].flatMap(([path, own]): ReadonlyArray<unknown> => {
    const isWhole = own.every(isKept) && path !== source && existsSync(path) && !isStream(path)
    return isWhole ? [pathFrom(file, path)] : own.filter(isKept).map(({ object }) => object)
  })

/** The same for a trial of a real controller. */
export const controllerScenarioText = (file: string, given: ControllerCounterexample): string => {
  const {
    application,
    checks: { checksCluster, expectations, requires = [] },
    choice: { only = [], skip = [] }
  } = given
  const { release, set = [], values = [] } = given.chart
  return documentText(file, given.broken, "check -f FILE -- COMMAND", {
    cluster: given.cluster,
    namespace: given.namespace === "default" ? undefined : given.namespace,
    manifests: [...given.added, ...keptManifests(file, given)],
    ...(values.length > 0 && { values: values.map((path) => pathFrom(file, path)) }),
    ...(set.length > 0 && { set }),
    release,
    ...(requires.length > 0 && { requirements: requires }),
    expectations: expectations?.map((one) => one.expectation),
    properties: given.properties && pathFrom(file, given.properties),
    ...(checksCluster && { allProperties: true }),
    ...(only.length > 0 && { only }),
    ...(skip.length > 0 && { skip }),
    seed: given.seed,
    steps: given.steps.map((step) => writtenStep(step, application)),
    controllerFaults: given.faults
  })
}
