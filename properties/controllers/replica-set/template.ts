/**
 * A ReplicaSet's pods match its template. Admission may add more.
 * Source: pkg/controller/controller_utils.go GetPodFromTemplate, v1.36.
 */
import type { Pod } from "#model/objects/pod.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { lately } from "#properties/controller/recent.ts"
import { WriteOrigins } from "#properties/controller/staleness.ts"
import type { Line } from "#model/events.ts"
import type { History } from "#properties/history.ts"

type Texts = Readonly<Record<string, string>>
const has = (texts: Texts = {}, wanted: Texts = {}): boolean =>
  Object.entries(wanted).every(([key, value]) => texts[key] === value)

/** The part of the template that the pod lacks, if any. */
const missing = ({ metadata, spec }: Pod, { spec: { template } }: ReplicaSet): string | undefined => {
  const { annotations, finalizers = [], labels } = template.metadata
  if (!has(metadata.labels, labels)) return "labels"
  if (!has(metadata.annotations, annotations)) return "annotations"
  if (!finalizers.every((one) => metadata.finalizers?.includes(one) === true)) return "finalizers"
  const { containers, initContainers = [] } = template.spec
  const made = [...spec.containers, ...spec.initContainers ?? []]
  const lacking = [...containers, ...initContainers].find(({ image, name }) =>
    !made.some((one) => one.name === name && one.image === image))
  return lacking === undefined ? undefined : `container ${lacking.name}`
}

/** Accepts any recent version of the template. Skips the check if the controller's cache may be older. */
export const isMadeAfterTemplate = (
  owner: unknown, made: unknown, line: Line, history: History
): string | undefined => {
  const [set, pod] = [owner as ReplicaSet, made as Pod]
  const { uid } = set.metadata
  const lacks = missing(pod, set)
  if (lacks === undefined || !history.part(WriteOrigins).areClear(line, uid)) return undefined
  const isOfAnother = [...lately(history.now.replicasets, uid, line.at_ms)]
    .some((one) => one !== undefined && missing(pod, one) === undefined)
  return isOfAnother ? undefined : `${pod.metadata.name} lacks ${lacks} of its ReplicaSet's template`
}
