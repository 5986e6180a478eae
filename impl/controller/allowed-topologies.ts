/** A StorageClass's allowedTopologies, for the scheduler and the provisioner. Source: MatchTopologySelectorTerms. */
import { matchesTerm } from "#model/objects/node-selector.ts"
import type { NodeSelectorTerm } from "#model/objects/pod.ts"
import type { StorageClass } from "#model/objects/storage-class.ts"

export const allowedTerms = ({
  allowedTopologies = []
}: Pick<StorageClass, "allowedTopologies">): ReadonlyArray<NodeSelectorTerm> =>
  allowedTopologies.map(({ matchLabelExpressions = [] }) => ({
    matchExpressions: matchLabelExpressions.map(({ key, values }) => ({ key, operator: "In", values }))
  }))

export const allowsNode = (storageClass: StorageClass, labels: Readonly<Record<string, string>> = {}): boolean => {
  const terms = allowedTerms(storageClass)
  return terms.length === 0 || terms.some((term) => matchesTerm(term, labels, ""))
}
