/** A simulated cluster without storage runs neither a driver nor the controllers of claims and volumes. */
import type { History } from "#properties/framework/history.ts"
import type { Postponement } from "#properties/framework/specification/component.ts"

const noStorage: Postponement = {
  exemption: { name: "no-storage", reason: "A cluster without storage does not start the controllers of volumes." },
  until_ms: Infinity
}

export const unlessStarted = ({ processes }: History): ReadonlyArray<Postponement> =>
  processes.get("controller-manager/0") !== undefined && processes.get("csi-driver/0") === undefined ? [noStorage] : []
