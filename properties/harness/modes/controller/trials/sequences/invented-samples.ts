/** Makes up a sample for each definition, if the user gave none: an object that is accepted, and makes most happen. */
import * as fc from "fast-check"
import type { ScriptObject } from "#model/events/steps.ts"
import { valuesAt } from "#harness/manifests/application/objects.ts"
import { reportsProblem } from "#harness/modes/controller/trials/checks/conventions.ts"
import { entryOf } from "#harness/modes/controller/trials/checks/transition.ts"
import type { StepRecord } from "#harness/modes/controller/trials/reference.ts"
import { withRequiredFields } from "#harness/modes/controller/trials/samples.ts"
import { fieldsOf, withValue } from "#harness/modes/controller/trials/sequences/fields.ts"
import { referencedBy } from "#harness/modes/controller/trials/sequences/references.ts"
import { schemaOfObject } from "#harness/modes/controller/trials/sequences/schemas.ts"
import { apply, deletion } from "#harness/modes/controller/trials/sequences/sequence.ts"
import { meaningful } from "#harness/modes/controller/trials/sequences/values.ts"
import { runAll, type Session } from "#harness/modes/controller/trials/session.ts"
import type { Workload } from "#harness/modes/controller/trials/workload.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

/** The first round has the required fields alone. The others add a few fields by lot. */
const rounds = [1, 20, 60]

export const emptyObjectOf = (definition: ScriptObject): ScriptObject => {
  const version = valuesAt(definition, "spec.versions").find(({ value }) => fieldOf(value, "storage") === true)?.value
  const isNamespaced = fieldOf(definition, "spec.scope") === "Namespaced"
  return {
    apiVersion: `${String(fieldOf(definition, "spec.group"))}/${String(fieldOf(version, "name"))}`,
    kind: String(fieldOf(definition, "spec.names.kind")),
    metadata: { name: "sample", ...(isNamespaced && { namespace: "default" }) },
    ...(fieldOf(version, "schema.openAPIV3Schema.properties.spec") !== undefined && { spec: {} })
  }
}

const candidatesOf = (least: ScriptObject, { application }: Workload, count: number): ReadonlyArray<ScriptObject> => {
  const edits = fieldsOf(least, schemaOfObject(least, application.objects))
    .filter(({ isEmbedded, slot }) => !isEmbedded && ["string", "object"].includes(slot.schema.type ?? ""))
    .flatMap((field) =>
      meaningful(field.slot)
        .slice(0, 1)
        .map((value) => ({ field, value }))
    )
  if (count === 1 || edits.length === 0) return count === 1 ? [least] : []
  const some = fc.shuffledSubarray(edits, { minLength: 1, maxLength: Math.min(3, edits.length) })
  return drawValues(some, { seed: count, numRuns: count }).map((chosen) =>
    chosen.reduce((object, { field, value }) => withValue(object, field, value), least)
  )
}

/** Negative if the object is refused, or the controller fails on it. */
const scoreOf = (candidate: ScriptObject, record: StepRecord | undefined): number => {
  if (record === undefined || record.refusals.length > 0) return -2
  if (record.isFailing || reportsProblem(entryOf(record.state, subjectOf(candidate)))) return -1
  return Math.min(1, record.writes.length) + record.created.length
}

const inventedFor = async (session: Session, given: Workload, definition: ScriptObject, home: string) => {
  const least = withRequiredFields(emptyObjectOf(definition), given.application)
  let best: { readonly objects: ReadonlyArray<ScriptObject>; readonly score: number } = { objects: [], score: -2 }
  for (const count of rounds) {
    const candidates = candidatesOf(least, given, count)
    const withReferences = candidates.map((candidate) => [...referencedBy(candidate, home), candidate])
    const steps = withReferences.flatMap((objects) => [apply(...objects), deletion(given, least)])
    const workload = { ...given, initial: [], steps, isGenerated: true }
    const plan = { workload, seed: session.seed, faults: [], isUnchecked: true }
    const [trial] = await runAll(session, [plan], session.stop)
    for (const [index, objects] of withReferences.entries()) {
      const score = scoreOf(least, trial!.records[2 * index + 1])
      if (score > best.score) best = { objects, score }
    }
    if (best.score > 1) break
  }
  return best.objects
}

/** With the objects that they name. */
export const inventedSamples = async (
  session: Session,
  given: Workload,
  definitions: ReadonlyArray<ScriptObject>,
  home: string
): Promise<ReadonlyArray<ScriptObject>> => {
  const invented: Array<ScriptObject> = []
  for (const definition of definitions) {
    session.onProgress(`making up a sample of ${definition.metadata.name}`)
    invented.push(...(await inventedFor(session, given, definition, home)))
  }
  return [...new Map(invented.map((object) => [subjectOf(object), object])).values()]
}
