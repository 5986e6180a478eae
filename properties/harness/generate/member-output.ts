/** What a real etcd member does, as far as the simulator learns of it. A trace keeps these as inputs of its run. */
import type { ServerFrame } from "#impl/ports/etcd.ts"
import type { ObservedEtcdEvent } from "#model/events/etcd-observed.ts"

export interface KeyChange {
  readonly key: string
  /** Absent for a deletion. */
  readonly value?: object
  /** As in the event of a commit. Only a real API server says them. */
  readonly writer?: string
  readonly request?: string
}

/** The flag is that of the event `etcdWatch.progressed`. */
export type MemberFrame = ServerFrame & { readonly mayPredateWatch?: true }

/** `connection` counts the clients' connections to the member. */
export type MemberOutput =
  | { readonly type: "frame"; readonly connection: number; readonly frame: MemberFrame }
  | { readonly type: "closed"; readonly connection: number }
  | { readonly type: "observed"; readonly event: ObservedEtcdEvent }
  /** The member is the first to show this revision. */
  | { readonly type: "committed"; readonly revision: number; readonly changes: ReadonlyArray<KeyChange> }
  | { readonly type: "exited" }
