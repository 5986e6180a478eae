/** The shape of a requirement on a store. */
import type { Changes } from "#properties/kubernetes/etcd/store/changes.ts"
import type { Entry } from "#properties/kubernetes/etcd/store/history.ts"
import type { Exemption } from "#properties/framework/property/kinds.ts"

export interface Observed {
  /** In the order of `at_ms`. */
  readonly entries: ReadonlyArray<Entry>
  readonly changes: Changes
}

export interface Violation {
  readonly found: string
  readonly expected: string
  /** The entries that contradict each other, or the changes. */
  readonly entries: ReadonlyArray<Entry>
  /** The changes between these revisions and those of the entries belong to the evidence. */
  readonly revisions?: ReadonlyArray<number>
}

export type Result = Violation | "held" | "undecided"

export interface Requirement {
  /** It has the id of etcd's property if that makes the same claim. */
  readonly id: string
  readonly says: string
  /** The code that relies on it, below pkg/storage of k8s.io/apiserver v0.36.3. Absent if only etcd promises it. */
  readonly source?: string
  readonly isLiveness?: true
  /** It is not checked on a history that violates one of these, which name the cause more exactly. */
  readonly follows?: ReadonlyArray<Requirement>
  /** Yields one result for each case, or the exemption that covers it. */
  check(observed: Observed): Iterable<Result | Exemption>
}
