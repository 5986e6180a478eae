/** Plays the run of a violation again with its remedy, so that a report recommends only what works. */
import { JsonPointer } from "effect"
import { isSteered, type ScriptObject, type Step, type StepOf } from "#model/events/steps.ts"
import type { Diagnosis } from "#properties/framework/diagnosis.ts"
import { refText } from "#properties/framework/object-ref.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { targetOf } from "#harness/manifests/application/objects.ts"
import { keyOf } from "#harness/manifests/application/plan.ts"
import type { Application } from "#harness/manifests/application/prepare.ts"
import { edited } from "#harness/modes/manifests/suggest/edit.ts"
import type { Outcome, Violation } from "#harness/manifests/application/trial.ts"

/** What a run deploys, and what it does then. */
interface Playable {
  readonly application: Application
  readonly steps: ReadonlyArray<Step>
}

/** The kinds that a remedy can patch in a running cluster. */
const apiVersions: Readonly<Record<string, string>> = {
  PodDisruptionBudget: "policy/v1",
  ResourceQuota: "v1",
  Deployment: "apps/v1",
  StatefulSet: "apps/v1",
  DaemonSet: "apps/v1"
}

/** The remedy as a step, for an object that a snapshot has restored. */
export const patchStepOf = ({ object, remedy }: Diagnosis): StepOf<"patch"> | undefined => {
  const { kind, name, namespace } = object
  const apiVersion = apiVersions[kind]
  if (remedy?.patch === undefined || apiVersion === undefined) return undefined
  const target = targetOf({ apiVersion, kind, metadata: { name, namespace } } as ScriptObject)
  return { type: "patch", target, patch: remedy.patch, patchType: "json" }
}

const withoutHelm = (step: Step): Step => {
  if (step.type !== "apply") return step
  const { helm: _, ...plain } = step
  return plain
}

/**
 * Changes the last manifest of the object, so an upgrade keeps its old version. Helm has not recorded requests for the
 * changed manifest, so the run applies all objects as rendered manifests.
 */
const withRemedy = ({ application, steps }: Playable, diagnosis: Diagnosis): Playable | undefined => {
  const subject = refText(diagnosis.object)
  // The patch is one of the stored object. An edit also applies to a manifest that lacks the defaults.
  const edit = diagnosis.remedy?.patch?.map((operation) => ({
    subject,
    path: operation.path.split("/").slice(1).map(JsonPointer.unescapeToken),
    value: operation.op === "remove" ? undefined : operation.value
  }))
  if (edit === undefined) return undefined
  const isIn = (objects: ReadonlyArray<ScriptObject> = []): boolean =>
    objects.some((object) => subjectOf(object) === subject)
  const plain = { application: { ...application, helm: undefined }, steps: steps.map(withoutHelm) }
  const index = steps.findLastIndex((step) => step.type === "apply" && isIn(step.objects))
  const last = plain.steps[index]
  if (last?.type === "apply") {
    return { ...plain, steps: plain.steps.with(index, { ...last, objects: edited(last.objects!, edit) }) }
  }
  if (isIn(application.objects)) {
    return { ...plain, application: { ...plain.application, objects: edited(application.objects, edit) } }
  }
  const patch = patchStepOf(diagnosis)
  return patch && { application, steps: [patch, { type: "settle" }, ...steps] }
}

/** The run may still have the other violations of the original one, as long as they do not end it early. */
const isGone = (found: Violation, original: Outcome, remedied: Outcome): boolean => {
  const { isStopped, problems, rejections, undecided, violations } = remedied
  if (isStopped || rejections.length + undecided.length > 0) return false
  const others = original.violations.filter(({ broken }) => broken.kind === "liveness").map(keyOf)
  return (
    violations.every((violation) => violation.subject !== found.subject && others.includes(keyOf(violation))) &&
    problems.every(({ subject }) => subject !== found.subject)
  )
}

/**
 * Returns the violation, with its remedy marked as verified if it works. A change alters which orders of writes there
 * are, so a steered run verifies nothing.
 */
export const withVerifiedRemedy = async <Found extends Violation & { readonly outcome: Outcome }>(
  found: Found,
  original: Playable,
  play: (remedied: Playable) => Promise<Outcome>
): Promise<Found> => {
  const { broken, outcome } = found
  const { diagnosis } = broken
  if (diagnosis?.remedy === undefined || isSteered(original.steps)) return found
  const remedied = withRemedy(original, diagnosis)
  if (remedied === undefined || !isGone(found, outcome, await play(remedied))) return found
  const remedy = { ...diagnosis.remedy, isVerified: true }
  return { ...found, broken: { ...broken, diagnosis: { ...diagnosis, remedy } } }
}
