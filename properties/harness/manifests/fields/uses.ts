/** Finds the fields of an application that are not modelled, and the objects whose claims they can decide. */
import type { SourceLine } from "#properties/harness/engine/report/report.ts"
import type { Accepted, ScriptObject } from "#model/events/steps.ts"
import { decidesPods, type FoundGap, gapsIn } from "#model/objects/fields/gaps.ts"
import type { Step } from "#model/objects/fields/row.ts"
import { subjectOf } from "#properties/harness/engine/run/script/apply.ts"
import { autoscalerOf, templateOf } from "#properties/harness/manifests/application/objects.ts"
import { dependentsOf } from "#properties/harness/manifests/fields/dependents.ts"

type Objects = ReadonlyArray<ScriptObject>

/** Plain data, so that a worker can send it. */
export interface FieldUse extends FoundGap {
  /** The object that has the field, as "Deployment shop/web". */
  readonly subject: string
  /** The objects whose claims the field can decide. */
  readonly affected: ReadonlyArray<string>
  /** Present for a field of the old version, whose line the current files lack. */
  readonly source?: SourceLine | undefined
}

/** The properties that say directly that a step succeeds. */
export const claimsOfStep: Readonly<Record<Step, ReadonlyArray<string>>> = {
  admission: ["app.replicas-ready", "app.job-ends"],
  scheduling: ["app.pod-scheduled"],
  start: ["app.pod-ready", "app.job-starts", "app.job-ends"],
  running: [],
  scaling: ["app.autoscaler-acts", "app.steady"],
  traffic: ["app.requests-succeed", "app.no-failed-requests", "app.needs-met"],
  cleanup: []
}

const affectedBy = ({ gap }: FoundGap, object: ScriptObject, all: Objects, written: Objects): Objects => {
  if (templateOf(object) === undefined) return decidesPods(gap) ? dependentsOf(object, all, written) : [object]
  if (gap.decides !== "scaling") return [object]
  const autoscaler = autoscalerOf(object, all)
  return autoscaler === undefined ? [] : [autoscaler]
}

/** Leaves out assumptions. `written` has the objects before Plimsoll has replaced their storage drivers. */
export const fieldUsesIn = (objects: Objects, written: Objects = objects): ReadonlyArray<FieldUse> =>
  objects.flatMap((object) =>
    gapsIn(object)
      .filter(({ gap }) => gap.isAssumption !== true)
      .map((found) => ({
        ...found,
        subject: subjectOf(object),
        affected: affectedBy(found, object, objects, written).map(subjectOf)
      }))
      .filter(({ affected }) => affected.length > 0)
  )

/** The violations that these fields could cause. A run must not report them, and its verdict is inconclusive. */
export const undecidableBy = (uses: ReadonlyArray<FieldUse>): ReadonlyArray<Accepted> =>
  uses.flatMap(({ affected, gap }) =>
    affected.flatMap((object) => claimsOfStep[gap.decides].map((property) => ({ property, object })))
  )

export const isStricter = ({ gap }: FieldUse): boolean => gap.isStricter === true
