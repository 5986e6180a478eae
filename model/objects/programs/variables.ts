/**
 * Expands $(NAME) in a container's command and variables, as the kubelet does.
 * Source: third_party/forked/golang/expansion, and ExpandContainerCommandAndArgs, v1.36.
 */
import type { Variables } from "#model/objects/programs/shell/expansion.ts"

/** A reference to an unknown variable stays, and $$ becomes $. */
export const expand = (text: string, variables: Variables): string =>
  text.replace(/\$\$|\$\(([^)]*)\)/g, (match, name?: string) =>
    name === undefined ? "$" : (variables.get(name) ?? match)
  )

/** A value may refer to an earlier variable. It is unknown if a reference stays. */
export const variablesOf = (
  env: ReadonlyArray<{ readonly name: string; readonly value?: string }>
): Map<string, string | undefined> => {
  const variables = new Map<string, string | undefined>()
  for (const { name, value } of env) {
    const expanded = value === undefined ? undefined : expand(value, variables)
    variables.set(name, expanded?.includes("$") === true ? undefined : expanded)
  }
  return variables
}
