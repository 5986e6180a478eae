/** Planted bugs of the disruption controller. */
import { Effect } from "effect"
import type { Bug } from "#harness/bugs/bug.ts"

export const bugs: ReadonlyArray<Bug> = [{
  id: "API-16",
  source: "kubernetes/kubernetes#82149",
  mechanism: "after a conflict the controller rereads the PodDisruptionBudget but writes its old counts, overwriting "
    + "concurrent evictions",
  violates: ["S-PDB"],
  names: [103, 104],
  about: "budgets",
  parts: {
    disruption: {
      report: (sync, status, client) => Effect.catchTag(sync.put(status), "Conflict", () => {
        const { name, namespace } = sync.object.metadata
        return Effect.flatMap(client.get("poddisruptionbudgets", namespace, name), (live) => sync.put(status, live))
      })
    }
  }
}]
