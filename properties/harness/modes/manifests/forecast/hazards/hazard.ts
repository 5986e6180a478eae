/** What the search for hazards looks at, and what it finds. */
import type { StepOf } from "#model/events/steps.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { Platform } from "#properties/application/forecast/platforms.ts"
import type { Dependency, Explanation } from "#properties/application/forecast/workloads.ts"
import type { ApplicationState } from "#properties/application/state.ts"
import type { LoadedSnapshot } from "#harness/manifests/snapshot.ts"

/** The restored cluster before its first drain, and the upgrade that is about to begin. */
export interface PlannedUpgrade {
  readonly state: ApplicationState
  readonly step: StepOf<"replaceNodes">
  readonly loaded: LoadedSnapshot
  /** The nodes that are upgraded. */
  readonly nodes: ReadonlyArray<Node>
  /** The active pods on those. */
  readonly pods: ReadonlyArray<Pod>
  /** The platform of the pod's node. */
  readonly platformOf: (pod: Pod) => Platform
}

/** It makes the verdict inconclusive, unless a waiver accepts it. */
export interface Hazard extends Explanation {
  readonly subject: string
  /** The id of the claim that it may violate. */
  readonly claim: "app.drain-finishes" | "app.pod-scheduled" | "app.replicas-ready" | "app.data-kept"
  readonly reason: string
  readonly dependsOn: Dependency
}

/** Something that is usually harmless. The report lists it as an assumption. */
export interface Possibility {
  readonly subject: string
  /** A clause that a list of subjects follows. */
  readonly assumed: string
}

/** What one search for hazards has found. */
export type Risks = ReadonlyArray<Hazard | Possibility>
