/** The region labels of a described cluster's nodes. A cloud's node controller sets them on every Node. */
import type { NodeGroup } from "#harness/manifests/cluster-description/schema.ts"

type Labels = NodeGroup["labels"]

const regionKeys = ["topology.kubernetes.io/region", "failure-domain.beta.kubernetes.io/region"]
const defaultRegion = "region-a"

const regionIn = (labels: Labels): string | undefined => regionKeys.map((key) => labels?.[key]).find(Boolean)

export const hasRegion = (labels: Labels): boolean => regionIn(labels) !== undefined

/** The group's labels, with its region under the current key and under the one before 1.17. */
export const labelsWithRegion = ({ labels, region = regionIn(labels) ?? defaultRegion }: NodeGroup): Labels =>
  region === "" ? labels : { ...Object.fromEntries(regionKeys.map((key) => [key, region])), ...labels }
