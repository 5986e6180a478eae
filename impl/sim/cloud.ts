/**
 * The simulated state behind a cloud's API: lost machines, the provider's current faults, and the targets of its load
 * balancers.
 * Deviates: A cloud load balancer runs on no machine and never fails. (row ideal-cloud)
 */
import type { Serving, Trouble } from "#impl/ports/cloud.ts"

export class Cloud {
  troubles: ReadonlyArray<Trouble> = []
  /** Called when a machine is permanently lost. */
  lost: (machine: string) => void = () => {}
  /** Keyed by load balancer address. */
  readonly serving = new Map<string, Serving>()
}
