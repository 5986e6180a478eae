/** One entry of the catalogue of invariants. Part of model/invariants.ts. */

/** safety: nothing bad happens. liveness: something good eventually happens. none: not guaranteed. */
export type Kind = "safety" | "liveness" | "none"

export interface Invariant {
  readonly kind: Kind
  /** The invariant, as one sentence. */
  readonly says: string
  readonly source: string
  /** The only conditions under which it may be false. */
  readonly unless: ReadonlyArray<string>
}

const row = <K extends Kind>(kind: K) =>
  (says: string, source: string, ...unless: ReadonlyArray<string>): Invariant & { readonly kind: K } =>
    ({ kind, says, source, unless })
export const safety = row("safety")
export const liveness = row("liveness")
export const notPromised = row("none")
