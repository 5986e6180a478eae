/**
 * Presents the real processes of a node agent to its properties. Their relays record under the simulated agent's names,
 * and have its faults, so no event needs a translation. Those that name another relay are left out.
 */
import type { Line } from "#model/events.ts"

export class ExternalAgents {
  readonly runsSince_ms = 0
  readonly hasStarted = true

  translate(line: Line): ReadonlyArray<Line> {
    return "relay" in line.event ? [] : [line]
  }
}
