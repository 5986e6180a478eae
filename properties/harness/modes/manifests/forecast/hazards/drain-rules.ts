/**
 * The MachineDrainRules of Cluster API. A snapshot has them only if the cluster manages itself.
 * Source: cluster-api, api/core/v1beta2/machinedrainrules_types.go.
 */
import { belongsToNode } from "#model/events/snapshot.ts"
import type { ApiObject } from "#model/kinds.ts"
import { selects } from "#model/objects/label-selector.ts"
import type { Pod } from "#model/objects/pod.ts"
import { budgetsOf } from "#properties/application/diagnosis/budgets.ts"
import { markOf, platforms } from "#properties/application/forecast/platforms.ts"
import { workloadOf } from "#properties/application/forecast/workloads.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import type { Risks, PlannedUpgrade } from "#harness/modes/manifests/forecast/hazards/hazard.ts"

type Selector = Parameters<typeof selects>[0]

/** True if the rule may apply. The labels of Machines, and of Namespaces that the input lacks, are unknown. */
const maySelect = (rule: ApiObject, pod: Pod, { state }: PlannedUpgrade): boolean => {
  const node = state.get("nodes", "", pod.spec.nodeName!)!
  const ofMachine = markOf(node, "cluster.x-k8s.io/cluster-namespace")
  if (ofMachine !== undefined && ofMachine !== rule.metadata.namespace) return false
  const { labels = {}, namespace } = pod.metadata
  const ofNamespace = state.get("namespaces", "", namespace)?.metadata.labels ?? {}
  const isKnown = (selector: Selector): boolean =>
    Object.keys(ofNamespace).length > 1 || JSON.stringify(selector).includes("kubernetes.io/metadata.name")
  return [fieldOf(rule, "spec.pods") ?? {}].flat().some((entry) => {
    const namespaceSelector = (fieldOf(entry, "namespaceSelector") ?? {}) as Selector
    if (isKnown(namespaceSelector) && !selects(namespaceSelector, ofNamespace)) return false
    return selects((fieldOf(entry, "selector") ?? {}) as Selector, labels)
  })
}

const ofRule = (rule: ApiObject, pod: Pod, { state }: PlannedUpgrade): Risks => {
  const subject = workloadOf(pod, state)
  const behavior = fieldOf(rule, "spec.drain.behavior")
  if (behavior === "Skip" && budgetsOf(pod, state).length > 0) {
    return [{ subject, assumed: `the drain evicts these, although ${nameOf(rule)} may skip them` }]
  }
  if (behavior !== "WaitCompleted") return []
  return [
    {
      subject,
      claim: "app.drain-finishes",
      reason: "drain-rule",
      cause: `${nameOf(rule)} has the behavior WaitCompleted, so a drain waits for its pods and evicts none.`,
      dependsOn: {
        what: "when the pod ends, or the Machine's nodeDrainTimeout passes",
        check: "The Machine's conditions show what the drain waits for."
      },
      remedy: `Take these pods out of ${nameOf(rule)}.`
    }
  ]
}

export const drainRuleHazards = (upgrade: PlannedUpgrade): Risks => {
  const rules = upgrade.loaded.unplayed.filter(({ kind }) => String(kind) === "MachineDrainRule")
  return upgrade.pods
    .filter((pod) => upgrade.platformOf(pod) === platforms["cluster-api"] && !belongsToNode(pod))
    .filter((pod) => markOf(pod, "cluster.x-k8s.io/drain") === undefined)
    .flatMap((pod): Risks => {
      if (rules.length > 0)
        return rules.filter((rule) => maySelect(rule, pod, upgrade)).flatMap((rule) => ofRule(rule, pod, upgrade))
      return [
        {
          subject: workloadOf(pod, upgrade.state),
          assumed: "no MachineDrainRule of the management cluster selects these"
        }
      ]
    })
}
