/** The steps and counts of the StatefulSet suite. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import type { Fields } from "#harness/generate/sessions/steps.ts"
import { createWorkload, hasPod, setImage } from "#properties/cases/components/shared/workloads.ts"
import { change, counted } from "#properties/cases/objects.ts"
import type { Counts } from "#properties/cases/outcomes.ts"

export const resource = "statefulsets"
export const claims = "persistentvolumeclaims"
export const nameLabel = "statefulset.kubernetes.io/pod-name"
export const set = (spec: Fields = {}, podSpec?: Fields): SessionStep =>
  createWorkload(resource, { replicas: 2, ...spec }, podSpec)
export const edit = (spec: Fields): SessionStep => change(resource, "web", spec)
export const rollOut = (image = "web:2"): SessionStep => setImage(resource, image)
export const parallel = { podManagementPolicy: "Parallel" }
export const partitioned = (partition: number): Fields => ({ updateStrategy: { rollingUpdate: { partition } } })

export const withStatus = (status: Fields): Counts => counted(resource, 1, { status })

/** The case has exactly these pods. */
export const podsAt = (...ordinals: ReadonlyArray<number>): Counts => [
  ...ordinals.flatMap((ordinal) => hasPod(`web-${ordinal}`)),
  ...counted("pods", ordinals.length)
]

export const runs = (name: string, image: string): Counts =>
  counted("pods", 1, { metadata: { name }, spec: { containers: [{ image }] } })

export const terminating = (count: number): Counts => counted("pods", count, { metadata: { deletionTimestamp: {} } })
