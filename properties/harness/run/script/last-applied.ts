/** The annotation in which a client-side apply stores its manifest. */
import type { ScriptObject } from "#model/events/steps.ts"
import { settingsOf, withoutMarks } from "#harness/objects/marks.ts"
import { methodOf } from "#harness/objects/tools.ts"

/** TotalAnnotationSizeLimitB. */
export const annotations_max_bytes = 256 * 1024
export const lastApplied = "kubectl.kubernetes.io/last-applied-configuration"

interface Annotated {
  readonly annotations?: Readonly<Record<string, string>> | undefined
}

/** Helm writes no such annotation. */
export const storesManifest = (marked: ScriptObject): boolean =>
  methodOf(marked) === "client-side" && settingsOf(marked)?.tool !== "Helm"

export const annotationsWithManifest = (marked: ScriptObject): Readonly<Record<string, string>> => ({
  ...(marked.metadata as Annotated).annotations,
  [lastApplied]: `${JSON.stringify(withoutMarks(marked))}\n`
})

/** Undefined if the annotation is absent, or has no manifest. */
export const storedIn = (metadata: object | undefined): ScriptObject | undefined => {
  try {
    return JSON.parse((metadata as Annotated).annotations![lastApplied]!)
  } catch {
    return undefined
  }
}

export const isTooLarge = (marked: ScriptObject): boolean => {
  if (!storesManifest(marked)) return false
  const annotations = annotationsWithManifest(withoutMarks(marked))
  // Go escapes these characters.
  const copy = annotations[lastApplied]!.replace(/[<>&]/g, String.raw`\u0000`)
  const entries = Object.entries({ ...annotations, [lastApplied]: copy })
  return Buffer.byteLength(entries.flat().join("")) > annotations_max_bytes
}
