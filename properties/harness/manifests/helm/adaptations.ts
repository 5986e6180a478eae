/** What the simulated cluster needs beside a release, and what it must change in Helm's writes. */
import { isDeepStrictEqual } from "node:util"
import type { ScriptObject } from "#model/events/steps.ts"
import { isDefinition, locate } from "#model/kinds/catalogue.ts"
import { isRecord } from "#model/objects/record.ts"
import type { Prepared } from "#harness/manifests/application/prepare.ts"
import { standInDefinition } from "#harness/manifests/application/stand-in-definitions.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"
import { subjectOf } from "#harness/run/script/apply.ts"

type Objects = ReadonlyArray<ScriptObject>

export interface Adaptations {
  /** The objects that Helm deploys, and their companions. */
  readonly subjects: ReadonlyArray<string>
  /** By subject: a merge patch with what the simulated cluster needs, such as its own storage driver. */
  readonly overlays: Readonly<Record<string, object>>
  /** By the subject of a custom object: the objects that its controller would create. */
  readonly companions: Readonly<Record<string, Objects>>
}

/** The merge patch that turns one value into the other. */
const difference = (from: unknown, to: unknown): unknown => {
  if (!isRecord(from) || !isRecord(to)) return to ?? null
  const keys = Object.keys({ ...from, ...to }).filter((key) => !isDeepStrictEqual(from[key], to[key]))
  return Object.fromEntries(keys.map((key) => [key, difference(from[key], to[key])]))
}

export const adaptationsOf = (
  { application, providers, sources }: Prepared,
  manifests: ReadonlyArray<Manifest>
): Adaptations => {
  const isReleased = (subject: string): boolean => sources.get(subject)?.chart !== undefined
  const rendered = Map.groupBy(manifests, ({ object }) => `${object.kind} ${object.metadata.name}`)
  const overlays: Record<string, object> = {}
  const companions: Record<string, Objects> = {}
  const subjects = new Set([...sources.keys()].filter(isReleased))
  for (const object of application.objects) {
    const subject = subjectOf(object)
    const provider = providers.get(subject)
    if (provider !== undefined && isReleased(provider)) {
      companions[provider] = [...(companions[provider] ?? []), object]
      subjects.add(subject)
      continue
    }
    const [written, namesake] = rendered.get(`${object.kind} ${object.metadata.name}`) ?? []
    if (!subjects.has(subject) || written === undefined || namesake !== undefined) continue
    const overlay = difference({ ...written.object, metadata: 0 }, { ...object, metadata: 0 }) as object
    if (Object.keys(overlay).length > 0) overlays[subject] = overlay
  }
  return { subjects: [...subjects], overlays, companions }
}

/** Helm refuses a kind that the cluster lacks, so the platform is assumed to define those that nothing else does. */
export const assumedDefinitions = (used: Objects, defined: Objects): Objects => {
  const definitions = [...used, ...defined].filter(isDefinition)
  const unknown = used.filter(({ apiVersion, kind }) => locate(apiVersion, kind, definitions) === undefined)
  return [...Map.groupBy(unknown, ({ apiVersion, kind }) => `${apiVersion.split("/")[0]} ${kind}`).values()].map(
    (all) => {
      const versions = new Set(all.map(({ apiVersion }) => apiVersion.split("/")[1]!))
      return standInDefinition(all[0]!.apiVersion.split("/")[0]!, all[0]!.kind, [...versions])
    }
  )
}
