/** A row of the table of the differences that remain between the simulator and Kubernetes. */
import type { Line } from "#model/events.ts"
import type { Disturbance } from "#model/events/assumptions.ts"

/**
 * True of an event of a simulated or a real run at which the situation has arisen. It gets each event in order. If the
 * event is about an object, the row's fields of that resource differ only in that object, unless the row `spreads`.
 * In place of true, a detector may return the uids of the objects concerned.
 */
export type Detector = (line: Line) => boolean | ReadonlyArray<string>

export interface Difference {
  /** The note of a deviation in the source names its row as "(row NAME)". */
  readonly name: string
  /** What Kubernetes does, and what the simulator does instead. */
  readonly says: string
  /**
   * What can differ. Each is a resource or one of its fields, as "pods status.phase", or one of "containers",
   * "machines", "processes", "requests" (to the API server) and "traffic" (to Services and pods).
   */
  readonly fields: ReadonlyArray<string>
  /**
   * "lacks": the simulator does only what Kubernetes may do, but not all of it, so a *held* may be wrong.
   * "adds": the simulator also does what Kubernetes does not, so a *violated* may be wrong too.
   */
  readonly effect: "lacks" | "adds"
  /** The situation in which the two differ, as the end of a sentence that begins with "when". */
  readonly when: string
  /** The situation arises only with one of these, so a property that excludes them all is not concerned. */
  readonly needs?: ReadonlyArray<Disturbance>
  /** Makes the detector for one run. Each row that "adds" has one. */
  readonly detector?: () => Detector
  /** True if the difference also reaches other objects of the same resource as the detected event's. */
  readonly spreads?: true
  /** True if it concerns only the runs that start from a snapshot. */
  readonly isOfSnapshot?: true
  /** A shipped real run that has Kubernetes' behaviour, and on which every property is checked. */
  readonly recording?: string
}
