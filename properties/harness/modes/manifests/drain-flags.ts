/**
 * The flags without which `kubectl drain` refuses the application's pods.
 * Source: kubectl v1.36, pkg/drain/filters.go.
 */
import type { ScriptObject } from "#model/events/steps.ts"
import { nodesText as namesText } from "#properties/application/forecast/claims.ts"
import { isHook, subjectOf } from "#harness/run/script/apply.ts"
import { templateOf, valuesAt } from "#harness/manifests/application/objects.ts"

interface DrainFlag {
  readonly flag: string
  readonly reason: string
  readonly isNeededBy: (workload: ScriptObject) => boolean
}

const drainFlags: ReadonlyArray<DrainFlag> = [
  { flag: "--ignore-daemonsets", reason: "the pods of", isNeededBy: ({ kind }) => kind === "DaemonSet" },
  {
    flag: "--delete-emptydir-data",
    reason: "the emptyDir of",
    isNeededBy: (workload) =>
      workload.kind !== "DaemonSet" && valuesAt(templateOf(workload)!.template, "spec.volumes.emptyDir").length > 0
  },
  { flag: "--force", reason: "the bare", isNeededBy: ({ kind }) => kind === "Pod" }
]

/** One sentence for each flag. A hook ends before a drain. */
export const drainFlagNotes = (objects: ReadonlyArray<ScriptObject>): ReadonlyArray<string> => {
  const workloads = objects.filter((object) => templateOf(object) !== undefined && !isHook(object))
  return drainFlags.flatMap(({ flag, isNeededBy, reason }) => {
    const subjects = workloads.filter(isNeededBy).map(subjectOf)
    return subjects.length === 0 ? [] : `kubectl drain needs ${flag}, because of ${reason} ${namesText(subjects)}`
  })
}
