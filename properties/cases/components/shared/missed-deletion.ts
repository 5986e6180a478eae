/** The case for a controller that goes on creating the dependents of an object whose deletion its watch has missed. */
import { after, create, named, remove, type Steps } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { controllerManager, counted } from "#properties/cases/objects.ts"
import { expiredWatch, relisted_ms } from "#properties/cases/watch-faults.ts"

interface Owner {
  /** "A ReplicaSet". */
  readonly says: string
  readonly resource: string
  readonly name: string
  readonly given: Steps
  /** The resources that its controller creates, each with its group: "jobs.batch". */
  readonly dependents: ReadonlyArray<string>
}

/**
 * Such a controller would race with the garbage collector, and a client that is never idle may have an old view. A
 * quota makes it back off instead, until its view must have the deletion.
 */
export const missedDeletion = ({ dependents, given, name, resource, says }: Owner): Situation => {
  const hard = Object.fromEntries(dependents.map((dependent) => [`count/${dependent}`, "0"]))
  return {
    name: `${says} is deleted as the watch expires, and a minute later a quota allows its dependents again`,
    checks: ["common.watch/missing", "common.gone/removed"],
    given: [...given, after(4_000, create("resourcequotas", named("none", { spec: { hard } })))],
    when: [
      after(4_000, remove(resource, name, { propagationPolicy: "Background" })),
      after(relisted_ms, remove("resourcequotas", "none"))
    ],
    faults: [expiredWatch(controllerManager, resource)],
    lasts_ms: 30_000,
    needsNoWork: true,
    ends: dependents.flatMap((dependent) => counted(dependent.split(".")[0]!, 0))
  }
}
