/**
 * Defects that Kubernetes still has, and that the simulator therefore has too. Each is an exemption of the property
 * that it violates, so it is counted and does not change the verdict. Its condition must require the defect's cause.
 */
import type { Exemption } from "#properties/property.ts"

export interface KnownDefect extends Exemption {
  /** The upstream issue. */
  readonly source: string
  readonly says: string
}

export const stuckRollback: KnownDefect = {
  name: "stuck-rollback", source: "kubernetes/kubernetes#67250",
  says: "an OrderedReady StatefulSet does not replace a pod that is not Ready after its template is corrected"
}

export const knownDefects: ReadonlyArray<KnownDefect> = [stuckRollback]
