/** A sequence: a few steps around one sample object. It begins with the samples as they were given. */
import type { ScriptObject, Step } from "#model/events/steps.ts"
import type { Application } from "#harness/manifests/application/prepare.ts"
import { targetIn } from "#harness/modes/controller/trials/workload.ts"
import type { SourceHints } from "#harness/external/go/source-hints.ts"

export interface Sequence {
  readonly sample: ScriptObject
  /** Lower ranks are played first. */
  readonly rank: number
  /** The objects that must exist beforehand, beside the samples. */
  readonly supports: ReadonlyArray<ScriptObject>
  readonly steps: ReadonlyArray<Step>
  /** The index of a step after which the next one follows without waiting. */
  readonly overlapAt?: number
  /** Of a sequence that edits fields: their paths, and the steps that create each version. */
  readonly edit?: { readonly paths: ReadonlyArray<string>; readonly creations: ReadonlyArray<number> }
  /** Of a sequence that edits many fields at once: those that edit half of them each. */
  readonly halves?: () => ReadonlyArray<Sequence>
  /** Is played if the sample reports a problem after the step with this index. */
  readonly ifReported?: { readonly after: number; readonly sequence: Sequence }
  /** Is played if the edit is refused. */
  readonly fallback?: Sequence | undefined
}

/** What sequences are made from. */
export interface Material {
  readonly application: Application
  readonly samples: ReadonlyArray<ScriptObject>
  readonly hints?: SourceHints
  /** Made-up objects for those references of a version that nothing provides. */
  readonly supportsFor: (version: ScriptObject) => ReadonlyArray<ScriptObject>
}

export const apply = (...objects: ReadonlyArray<ScriptObject>): Step => ({ type: "apply", objects })

export const deletion = ({ application }: Pick<Material, "application">, object: ScriptObject): Step => ({
  type: "delete",
  target: targetIn(application, object)
})
