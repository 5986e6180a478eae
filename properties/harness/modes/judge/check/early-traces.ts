/**
 * What `judge` can check in a simulated run of the early trace shape (traces/early-shape.ts).
 *
 * early-checks.json lists the charts and properties that existed then, without those that read an event which has no
 * counterpart today or that expect behaviour which the simulator gained later. The list is frozen: a newer property
 * may need events that such a trace lacks.
 */
import ids from "#harness/modes/judge/check/early-checks.json" with { type: "json" }
import type { Restriction } from "#harness/checks/needs.ts"
import { storedId } from "#harness/checks/stored-id.ts"

/** Every simulated run begins with its machines joining, and today that event has a `machineId`. */
export const isEarlyRun = (head: string): boolean => /"format": ?1,/.test(head.slice(0, 200)) &&
  /\{"type": ?"machine\.joined", ?"bootId": ?"[^"]*"\}/.test(head)

export const earlyRestriction: Restriction = {
  ids: new Set(ids.map((id) => storedId({ id }))),
  skip: { reason: "the trace has the early shape of format 1" }
}
