/**
 * The catalogue of Kubernetes' invariants, each with its number, sentence, source and exceptions. Properties cite the
 * numbers, which are stable, and a failure prints the sentences.
 */
import { collected, services, shared, whole, workloads } from "#model/invariants/controllers.ts"
import type { Invariant } from "#model/invariants/invariant.ts"
import { pods, volumes } from "#model/invariants/nodes.ts"
import { nodes, scheduler } from "#model/invariants/scheduling.ts"
import { apiServer, etcd } from "#model/invariants/storage.ts"

export const invariants = {
  ...etcd, ...apiServer, ...pods, ...volumes, ...scheduler, ...nodes, ...workloads, ...collected, ...services,
  ...shared, ...whole
} as const

type Catalogue = typeof invariants
/** The number of a guaranteed invariant, which a property may cite. */
export type InvariantNumber = {
  [Number in keyof Catalogue]: Catalogue[Number]["kind"] extends "none" ? never : Number
}[keyof Catalogue]

/** Looks up a number, which may come from a trace of another version. */
export const invariantOf = (number: number): Invariant | undefined =>
  (invariants as Readonly<Record<number, Invariant>>)[number]
