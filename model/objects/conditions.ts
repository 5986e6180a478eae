/** Conditions of a status, one of each type. Source: apimachinery api/meta/conditions.go, v1.36. */
interface Condition {
  readonly type: string
  readonly status: string
  readonly lastTransitionTime?: string | null
}

export const hasCondition = (
  { conditions }: { readonly conditions?: ReadonlyArray<Condition> }, type: string
): boolean => conditions?.some((one) => one.type === type && one.status === "True") === true

/** Adds or replaces the condition of its type. lastTransitionTime is kept unless the status changes. */
export const withCondition = <C extends Condition>(conditions: ReadonlyArray<C>, condition: C): ReadonlyArray<C> => {
  const at = conditions.findIndex(({ type }) => type === condition.type)
  if (at < 0) return [...conditions, condition]
  const { lastTransitionTime: since, status } = conditions[at]!
  return conditions.with(at, status === condition.status && since ? { ...condition, lastTransitionTime: since }
    : condition)
}
