/** The selector of a controller that owns pods. */
import { isSelected } from "#model/controller.ts"
import type { ApiObject } from "#model/kinds.ts"

type Selector = Parameters<typeof isSelected>[0]

/**
 * True if an owner with this selector claims the object. An empty selector selects everything
 * (LabelSelectorAsSelector, v1.36). Of the workloads, only a Job with `manualSelector` can have one.
 */
export const ownerSelects = (selector: Selector | undefined, object: ApiObject): boolean => {
  if (selector === undefined) return false
  const { matchExpressions = [], matchLabels = {} } = selector
  return isSelected(selector, object) || matchExpressions.length + Object.keys(matchLabels).length === 0
}
