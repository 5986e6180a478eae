/** Planted bugs of the Deployment controller. */
import { isOfTemplate } from "#impl/controllers/deployment/sets.ts"
import type { Bug } from "#harness/bugs/bug.ts"

const deploymentProperties = [
  "deployment.writes-match-cache", "deployment.status-matches-recent-replica-sets", "deployment.progress-reported",
  "replica-set.scale-down-prefers-crowded-nodes"
]

export const bugs: ReadonlyArray<Bug> = [{
  id: "CTL-06",
  source: "kubernetes/kubernetes#40415",
  mechanism: "a new version applies different defaults to the pod template, so no existing ReplicaSet matches the "
    + "Deployment",
  simplified: "no ReplicaSet ever matches, so no upgrade is needed",
  violates: ["S-BOUND", "L-ESR"],
  names: [...deploymentProperties, 82],
  charts: ["deployment.deployment"],
  about: "deployments",
  parts: { deployment: { split: (_, owned) => ({ current: undefined, old: owned }) } }
}, {
  id: "CTL-18",
  source: "anvil-verifier/anvil, pull 648",
  mechanism: "of several ReplicaSets with the current template only the last is managed, and the others keep their "
    + "pods",
  violates: ["L-ESR"],
  names: ["deployment.converges", ...deploymentProperties, 82],
  about: "deployments",
  parts: {
    deployment: {
      split: (deployment, owned) => ({
        current: owned.findLast((set) => isOfTemplate(deployment, set)),
        old: owned.filter((set) => !isOfTemplate(deployment, set))
      })
    }
  }
}]
