/** Finds what can block an upgrade, and what no run can show because it depends on more than the snapshot. */
import type { StepOf } from "#model/events/steps.ts"
import { isActive } from "#model/objects/pod/phase.ts"
import { platformOf } from "#properties/application/forecast/platforms.ts"
import type { ApplicationState } from "#properties/application/state.ts"
import { drainHazards } from "#harness/modes/manifests/forecast/hazards/drains.ts"
import { evidenceHazards } from "#harness/modes/manifests/forecast/hazards/evidence.ts"
import { revisionHazards } from "#harness/modes/manifests/forecast/hazards/revisions.ts"
import { unplayedHazards } from "#harness/modes/manifests/forecast/hazards/unplayed.ts"
import type { Hazard, Risks, Possibility, PlannedUpgrade } from "#harness/modes/manifests/forecast/hazards/hazard.ts"
import { newNodeHazards } from "#harness/modes/manifests/forecast/hazards/new-nodes.ts"
import { webhookHazards } from "#harness/modes/manifests/forecast/hazards/webhooks.ts"
import { nodesText as namesText } from "#properties/application/forecast/claims.ts"
import type { LoadedSnapshot } from "#harness/manifests/snapshot.ts"
import { drainRuleHazards } from "#harness/modes/manifests/forecast/hazards/drain-rules.ts"
import { idleVolumeHazards } from "#harness/modes/manifests/forecast/hazards/idle-volumes.ts"

export interface Inspection {
  readonly hazards: ReadonlyArray<Hazard>
  /** The assumptions that apply to some objects of this cluster. */
  readonly assumptions: ReadonlyArray<string>
}

/** `state` is the cluster when the upgrade begins, with the user's manifests applied. */
export const hazardsIn = (
  state: ApplicationState,
  step: StepOf<"replaceNodes">,
  loaded: LoadedSnapshot
): Inspection => {
  const names = new Set(step.nodes)
  const upgrade: PlannedUpgrade = {
    state,
    step,
    loaded,
    nodes: state.all("nodes").filter(({ metadata }) => names.has(metadata.name)),
    pods: state.all("pods").filter((pod) => isActive(pod) && names.has(pod.spec.nodeName ?? "")),
    platformOf: ({ spec }) => platformOf(state.get("nodes", "", spec.nodeName ?? ""), step.platform)
  }
  const notes: Risks = [
    webhookHazards,
    drainHazards,
    drainRuleHazards,
    idleVolumeHazards,
    evidenceHazards,
    newNodeHazards,
    revisionHazards,
    unplayedHazards
  ].flatMap((find) => find(upgrade))
  const hazards = notes.filter((note): note is Hazard => "dependsOn" in note)
  const possibilities = notes.filter((note): note is Possibility => "assumed" in note)
  return {
    hazards: [...Map.groupBy(hazards, ({ reason, subject }) => `${reason} ${subject}`).values()].map(
      ([first]) => first!
    ),
    assumptions: [...Map.groupBy(possibilities, ({ assumed }) => assumed)].map(
      ([assumed, all]) => `${assumed}: ${namesText([...new Set(all.map(({ subject }) => subject))])}`
    )
  }
}
