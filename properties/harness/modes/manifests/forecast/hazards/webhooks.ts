/** The hazards of admission webhooks, whose answers no snapshot shows. */
import { belongsToNode } from "#model/events/snapshot.ts"
import {
  backendsOf,
  creation,
  eviction,
  failsClosed,
  isCalledFor,
  replacement,
  rulesFor,
  serviceOf
} from "#properties/application/forecast/webhooks.ts"
import { budgetsOf } from "#properties/application/diagnosis/budgets.ts"
import type { Risks, PlannedUpgrade } from "#harness/modes/manifests/forecast/hazards/hazard.ts"
import type { RecordedWebhook } from "#harness/manifests/snapshot/webhooks.ts"

/** A policy engine lists evictions beside "*" to see everything. Any other webhook that lists them is for drains. */
const ofEvictions = ({ subject, webhook }: RecordedWebhook, { pods, state }: PlannedUpgrade): Risks => {
  const rules = rulesFor(webhook, eviction)
  const pod = rules.length > 0 && pods.find((one) => !belongsToNode(one) && isCalledFor(webhook, eviction, one, state))
  if (!pod) return []
  const isNamed = rules.some(({ resources = [] }) => resources.includes("pods/eviction") && !resources.includes("*"))
  if (!isNamed) return [{ subject, assumed: "these webhooks match evictions by a wildcard, and deny none" }]
  return [
    {
      subject,
      claim: "app.drain-finishes",
      reason: "eviction-webhook",
      cause: `Its webhook ${webhook.name} is asked about each eviction, and can deny it.`,
      dependsOn: {
        what: "what the webhook answers, and whether its operator then moves the pod",
        check: `kubectl drain ${pod.spec.nodeName} --ignore-daemonsets --dry-run=server shows its answers.`
      },
      remedy: "Follow the webhook's own procedure for a drain."
    }
  ]
}

/** The webhook would be called during the upgrade, and the input does not show when it has a ready backend. */
const ofUnknownBackends = ({ lacks, subject, webhook }: RecordedWebhook, { pods, state }: PlannedUpgrade): Risks => {
  if (lacks === undefined) return []
  const requests = [...replacement, eviction]
  const everywhere = { ...webhook, namespaceSelector: {} }
  if (!pods.some((pod) => requests.some((request) => isCalledFor(everywhere, request, pod, state)))) return []
  return [
    {
      subject,
      claim: "app.replicas-ready",
      reason: "unknown-webhook",
      cause: `Its webhook ${webhook.name} fails closed, so it refuses pods while its Service has no ready backend.`,
      dependsOn: { what: `${lacks}, which the input lacks`, check: "Take a snapshot with plimsoll record --snapshot." },
      remedy: "Run 2 backends with a budget, and exclude their namespace from the webhook."
    }
  ]
}

/** Without a budget, a race decides whether some backend is ready when a replacement is created. A run may win it. */
const ofOwnPods = ({ subject, webhook }: RecordedWebhook, { pods, state }: PlannedUpgrade): Risks => {
  const backends = failsClosed(webhook) ? (backendsOf(webhook, state) ?? []) : []
  const [first] = backends
  if (first === undefined || !pods.includes(first) || belongsToNode(first)) return []
  const isGuarded = budgetsOf(first, state).some(({ status }) => status.desiredHealthy > 0)
  if (isGuarded) return []
  if (!isCalledFor(webhook, creation, first, state)) {
    const assumed =
      "pods are created again after these fail-closed webhooks, which no budget protects, have refused them"
    return pods.some((pod) => isCalledFor(webhook, creation, pod, state)) ? [{ subject, assumed }] : []
  }
  return [
    {
      subject,
      claim: "app.replicas-ready",
      reason: "webhook",
      cause:
        `Its webhook ${webhook.name} fails closed and matches its own pods, which no budget protects. ` +
        "Once all are evicted, it refuses their replacements.",
      dependsOn: {
        what: "whether a replacement is ready before the last pod is evicted, and on the webhook's matchConditions",
        check: "Drain their nodes in a test cluster."
      },
      remedy: `Exclude the namespace ${first.metadata.namespace} in the webhook's namespaceSelector.`
    }
  ]
}

const ofNodes = ({ isDown, subject, webhook }: RecordedWebhook): Risks => {
  const operations = ["CREATE", "UPDATE", "DELETE"] as const
  const isAsked = operations.some(
    (operation) => rulesFor(webhook, { operation, resource: "nodes", subresource: "" }).length > 0
  )
  const service = serviceOf(webhook)
  if (!isAsked || !failsClosed(webhook) || !isDown) return []
  return [
    {
      subject,
      claim: "app.drain-finishes",
      reason: "node-webhook",
      cause: `Its webhook ${webhook.name} fails closed on Nodes, and its Service ${service} has no ready backend.`,
      dependsOn: {
        what: "whether the webhook is back before a node is cordoned, added or removed",
        check: "kubectl cordon NODE --dry-run=server shows whether it refuses."
      },
      remedy: "Repair the backend, or delete the configuration if its program is uninstalled."
    }
  ]
}

export const webhookHazards = (upgrade: PlannedUpgrade): Risks =>
  upgrade.loaded.webhooks.flatMap((recorded) =>
    [ofEvictions, ofUnknownBackends, ofOwnPods, ofNodes].flatMap((find) => find(recorded, upgrade))
  )
