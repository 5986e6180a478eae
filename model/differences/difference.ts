/** A row of the table of the differences that remain between the simulator and Kubernetes. */
import type { Line } from "#model/events.ts"
import type { Disturbance } from "#model/events/assumptions.ts"

/** True of an event of a simulated or a real run at which the situation has arisen. It gets each event in order. */
export type Detector = (line: Line) => boolean

export interface Difference {
  /** A `Deviates:` note names its row as "(row NAME)". */
  readonly name: string
  /** What Kubernetes does, and what the simulator does instead. */
  readonly says: string
  /** What can differ. Each is a resource or one of its fields, as "pods status.phase", or "containers". */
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
  /** A shipped real run that has Kubernetes' behaviour, and on which every property is checked. */
  readonly recording?: string
}
