/** Builds the small Kubernetes objects of the rule vectors. They have only the fields that the rules read. */
import type { Node } from "#model/objects/node.ts"
import type { GivenContainer, GivenPodSpec, Pod } from "#model/objects/pod.ts"
import { millisOf, timeOf } from "#model/objects/time.ts"

export type Labels = Readonly<Record<string, string | undefined>>
export const hostname = "kubernetes.io/hostname"
export const zone = "topology.kubernetes.io/zone"

/** The current time in the vectors that have one. */
export const now = "2026-01-02T00:00:00Z"
export const ago = (age_s: number): string => timeOf(millisOf(now) - 1_000 * age_s)

export const container = (fields: Partial<GivenContainer> = {}): GivenContainer =>
  ({ name: "main", image: "app:1", ...fields })
export const sidecar = (fields: Partial<GivenContainer> = {}): GivenContainer =>
  container({ name: "sidecar", restartPolicy: "Always", ...fields })

export type PodSpec = Partial<GivenPodSpec>
export const pod = (name: string, spec: PodSpec = {}, metadata: object = {}, status: object = {}): Pod => ({
  apiVersion: "v1", kind: "Pod", metadata: { name, namespace: "default", uid: name, ...metadata },
  spec: { containers: [container()], ...spec }, status
}) as unknown as Pod

export const node = (name: string, labels?: Labels, spec: object = {}, status: object = {}): Node =>
  ({ apiVersion: "v1", kind: "Node", metadata: { name, labels }, spec, status }) as unknown as Node
