/** Finds the workloads whose real programs may write an object, by the roles that the manifests give them. */
import type { ScriptObject } from "#model/events/steps.ts"
import { templateOf, valuesAt } from "#harness/manifests/application/objects.ts"
import { fieldOf } from "#harness/objects/demand.ts"

type Objects = ReadonlyArray<ScriptObject>

/** A request for a resource of the core group. */
interface Write {
  readonly verbs: ReadonlyArray<string>
  readonly resource: string
  readonly namespace: string | undefined
}

const lists = (rule: unknown, field: string, wanted: ReadonlyArray<string>): boolean =>
  valuesAt(rule, field).some(({ value }) => value === "*" || wanted.includes(String(value)))

const grants = (binding: ScriptObject, { resource, verbs }: Write, all: Objects): boolean =>
  all
    .filter(
      ({ kind, metadata }) =>
        kind === fieldOf(binding, "roleRef.kind") && metadata.name === fieldOf(binding, "roleRef.name")
    )
    .filter(({ kind, metadata }) => kind === "ClusterRole" || metadata.namespace === binding.metadata.namespace)
    .flatMap((role) => valuesAt(role, "rules"))
    .some(
      ({ value }) =>
        lists(value, "apiGroups", [""]) && lists(value, "resources", [resource]) && lists(value, "verbs", verbs)
    )

export const workloadsAllowedTo = (write: Write, all: Objects): Objects => {
  const accounts = all
    .filter(
      ({ kind, metadata }) =>
        kind === "ClusterRoleBinding" || (kind === "RoleBinding" && metadata.namespace === write.namespace)
    )
    .filter((binding) => grants(binding, write, all))
    .flatMap((binding) =>
      valuesAt(binding, "subjects")
        .filter(({ value }) => fieldOf(value, "kind") === "ServiceAccount")
        .map(({ value }) => `${fieldOf(value, "namespace") ?? binding.metadata.namespace}/${fieldOf(value, "name")}`)
    )
  return all.filter((object) => {
    const spec = templateOf(object)?.template.spec
    return (
      spec &&
      accounts.includes(`${object.metadata.namespace}/${spec.serviceAccountName || spec.serviceAccount || "default"}`)
    )
  })
}
