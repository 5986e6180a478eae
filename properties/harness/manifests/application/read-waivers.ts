/** Reads the waivers that an object's annotations declare. */
import type { Accepted, ScriptObject } from "#model/events/steps.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"
import { subjectOf } from "#harness/run/script/apply.ts"

/** Accepts the violations of a property, or the warnings with an id, for one object. */
export interface Waiver {
  readonly property: string
  /** As "Deployment shop/web". */
  readonly object: string
  readonly reason: string
  readonly source: { readonly file: string; readonly line: number }
}

/** The annotation `plimsoll/waive.PROPERTY` has the reason as its value. */
export const waiverPrefix = "plimsoll/waive."

/** Throws BadInput. */
export const annotatedWaivers = (subject: string, { file, lineOf, object }: Manifest): ReadonlyArray<Waiver> =>
  Object.entries(object.metadata.annotations ?? {}).flatMap(([key, reason]) => {
    if (!key.startsWith("plimsoll/waive")) return []
    const line = lineOf(`metadata.annotations[${key}]`)
    if (!key.startsWith(waiverPrefix) || typeof reason !== "string" || reason.trim() === "") {
      throw new BadInput({ message: `${file}:${line}: a waiver has the form "${waiverPrefix}PROPERTY: REASON"` })
    }
    return { property: key.slice(waiverPrefix.length), object: subject, reason, source: { file, line } }
  })

/** The waivers in the annotations of an object that a cluster has stored. */
export const waiversOn = (object: ScriptObject): ReadonlyArray<Accepted> =>
  Object.keys(Object(object.metadata).annotations ?? {})
    .filter((key) => key.startsWith(waiverPrefix))
    .map((key) => ({ object: subjectOf(object), property: key.slice(waiverPrefix.length) }))
