/** The search has the StatefulSet controller of the default release, whichever release the input has. */
import { defaultRelease, isOn } from "#model/kinds/releases.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import type { Application } from "#harness/manifests/application/prepare.ts"

/** Returns a reason for each StatefulSet that its release rolls out in another way than the search does. */
export const unsearchedRollouts = ({ objects, topology }: Application): ReadonlyArray<string> => {
  if (!isOn("MaxUnavailableStatefulSet", topology.kubernetes)) return []
  return objects
    .filter((object) => object.kind === "StatefulSet" && fieldOf(object, "spec.updateStrategy.type") !== "OnDelete")
    .filter(
      (set) =>
        fieldOf(set, "spec.podManagementPolicy") === "Parallel" ||
        (fieldOf(set, "spec.updateStrategy.rollingUpdate.maxUnavailable") ?? 1) !== 1
    )
    .map(
      (set) =>
        `${subjectOf(set)}: the search rolls it out as Kubernetes ${defaultRelease} does, without the maxUnavailable ` +
        `of ${topology.kubernetes}; use check -f`
    )
}
