/** Finds the kinds of change that no case of a suite makes to a watched resource. */
import type { Case } from "#properties/cases/case.ts"

const changes = ["add", "update", "deletion", "namesake", "expired watch"] as const
type Change = (typeof changes)[number]

const changesIn = ({ faults = [], given, when = [] }: Case, resource: string): Readonly<Record<Change, boolean>> => {
  const verbsOf = (steps: Case["given"]): ReadonlyArray<string> =>
    steps.filter(({ request }) => request.resource === resource).map(({ request }) => request.verb)
  const verbs = verbsOf(when)
  const hasDeletion = verbsOf([...given, ...when]).includes("delete")
  const expires = faults.some((fault) => fault.type === "watch.hold" && fault.expires && fault.resource === resource)
  return {
    add: verbs.includes("create") && !verbs.includes("delete"),
    update: verbs.includes("patch") || verbs.includes("update"),
    deletion: verbs.includes("delete") && !verbs.includes("create"),
    namesake: hasDeletion && verbs.lastIndexOf("create") > verbs.indexOf("delete"),
    "expired watch": hasDeletion && expires
  }
}

export const missingChanges = (cases: ReadonlyArray<Case>, resource: string): ReadonlyArray<Change> =>
  changes.filter((change) => !cases.some((one) => changesIn(one, resource)[change]))
