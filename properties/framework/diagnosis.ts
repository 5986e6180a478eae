/** Why an object is stuck, and what to change. properties/application/diagnosis.ts computes it. */
import type { JsonPatch } from "effect"
import { type ObjectRef, refText } from "#properties/framework/object-ref.ts"

export interface Cause {
  /** A stable name, such as "node-selector". */
  readonly kind: string
  /** One or more sentences. Their wording may change. */
  readonly says: string
}

export interface Remedy {
  /** One or more sentences. Their wording may change. */
  readonly says: string
  /** The change of the diagnosis' object, as `kubectl patch --type json` takes it. Absent if the user must choose. */
  readonly patch?: JsonPatch.JsonPatch | undefined
  /** True if the run was played again with the change, and the violation was gone. Only such a remedy is printed. */
  readonly isVerified?: true | undefined
}

export interface Diagnosis {
  readonly cause: Cause
  /** The object to change. For a pod, that is usually its workload. */
  readonly object: ObjectRef
  /** The path of the field in that object which causes the wait, such as "spec.template.spec.nodeSelector". */
  readonly field?: string | undefined
  /** The smallest change that the cause suggests. */
  readonly remedy?: Remedy | undefined
  /** Other objects whose recovery or removal would end the wait too. */
  readonly waitsFor?: ReadonlyArray<ObjectRef> | undefined
}

/**
 * Passes a diagnosis on to an object that waits for the diagnosed one, as a pod waits for its claim. `lead` is a
 * sentence that says why it waits, and is put before the cause.
 */
export const withLead = (lead: string, diagnosis: Diagnosis): Diagnosis => ({
  ...diagnosis,
  cause: { ...diagnosis.cause, says: `${lead} ${diagnosis.cause.says}` }
})

/** "Deployment shop/web, spec.template.spec.nodeSelector". */
export const changeText = ({ field, object }: Diagnosis): string =>
  field === undefined ? refText(object) : `${refText(object)}, ${field}`
