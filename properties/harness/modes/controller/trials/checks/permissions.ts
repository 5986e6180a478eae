/** Finds the permissions of a controller's ServiceAccount that none of its requests needed. */
import { builtInKind } from "#model/kinds/catalogue.ts"
import type { ResourceAction, Rule } from "#model/objects/rbac.ts"

/** The HTTP server answers these itself, and an admission plugin that is off by default reads the last. */
const unobserved = /reviews$|\/(log|exec|token|finalizers)$/

/**
 * The resources that the rules name, and on which the controller made no request at all. Generators of roles grant all
 * verbs together, so single verbs are not listed.
 */
export const unusedResources = (
  rules: ReadonlyArray<Rule>,
  used: ReadonlyArray<ResourceAction>
): ReadonlyArray<string> => {
  const granted = rules.flatMap(({ apiGroups = [], resources = [] }) =>
    apiGroups.flatMap((group) => resources.map((resource) => ({ group, resource })))
  )
  const unused = granted.filter(({ group, resource }) => {
    const [plural = ""] = resource.split("/")
    const isElsewhere = builtInKind(plural) !== undefined && builtInKind(plural)!.group !== group
    if (unobserved.test(resource) || isElsewhere || plural === "*" || plural === "events") return false
    return !used.some((action) => action.resource === plural && (group === "*" || action.group === group))
  })
  const names = unused.map(({ group, resource }) => [resource.split("/")[0], group].filter(Boolean).join("."))
  return [...new Set(names)].sort()
}
