/** The result of each scheduling cycle follows from the snapshot at its start. */
import * as limits from "#model/limits/scheduler.ts"
import { scoresOf } from "#model/scheduler/scores.ts"
import { always, type Property } from "#properties/framework/property.ts"
import { attemptAt, Attempts, endsAttempt } from "#properties/kubernetes/scheduler/attempts.ts"
import { observedImages } from "#properties/kubernetes/scheduler/observed-objects.ts"

/** The trace does not show which images the scheduler counted on each node. */
const imagesUncertain = { name: "images-uncertain" }

const ofAttempts = { uses: [Attempts], needs: ["pods", "nodes", "informers"], while: endsAttempt } as const

const summary = (counts: ReadonlyArray<readonly [string, number]>): string =>
  counts.map(([reason, count]) => `${count} ${reason}`).sort().join(", ")

const filterResultsAreCorrect = always({
  id: "scheduler.filter-results-correct",
  aliases: ["scheduler.chosen-node-feasible", "scheduler.inter-pod-constraints-respected"],
  says: "the scheduler finds exactly the feasible nodes, and reports the plugins that rejected the others",
  trust: { taken: "its snapshot of nodes and pods, which must match the committed state at the revisions that it "
    + "reports" },
  invariants: [65, 66], each: ["scheduling.placed", "scheduling.failed"], ...ofAttempts,
  check: (event, context) => {
    const { expected, nodes } = attemptAt(context)!
    if (!("pod" in expected)) return expected
    const { feasible, kept, pod: { metadata: { name } } } = expected
    if (event.type === "scheduling.failed") {
      const reported = summary([...Object.entries(event.refused), ...Object.entries(event.reasons)])
      const expectedSummary = summary([...expected.refused, ...expected.reasons])
      return (event.nodes === nodes && feasible.length === 0 && reported === expectedSummary)
        || `found none of ${event.nodes} nodes feasible for ${name}, rejected by ${reported}; `
          + `expected ${feasible.length} of ${nodes} feasible, rejected by ${expectedSummary}`
    }
    if (kept !== undefined) {
      return (event.node === kept && event.evaluated === 1) || `chose ${event.node} for ${name} after evaluating `
        + `${event.evaluated} nodes; expected only its nominated node ${kept}`
    }
    if (!feasible.some((node) => node.name === event.node)) {
      return `chose ${event.node} for ${name}; expected a filter to reject that node`
    }
    return (event.evaluated === nodes && event.feasible === feasible.length)
      || `found ${event.feasible} of ${event.evaluated} nodes feasible for ${name}; `
        + `expected ${feasible.length} of ${nodes}`
  }
})

/** Source: numFeasibleNodesToFind in schedule_one.go, v1.36. */
const enoughOf = (nodes: number): number => {
  const percent = limits.feasibleNodesPercent_base - Math.floor(nodes / limits.nodesPerPercent)
  const share = Math.floor(nodes * Math.max(limits.feasibleNodesPercent_min, percent) / 100)
  return Math.min(nodes, Math.max(limits.feasibleNodes_min, share))
}

const enoughNodesAreEvaluated = always({
  id: "scheduler.enough-nodes-evaluated",
  says: "the scheduler evaluates nodes until it has found enough feasible ones or has evaluated all",
  trust: { unchecked: "how many nodes it evaluated and found feasible: up to a hundred nodes that follows from its "
    + "snapshot; above that, no event shows where its search began" },
  invariants: [65], each: ["scheduling.placed", "scheduling.failed"], ...ofAttempts,
  check: (event, context) => {
    const { nodes, pod } = attemptAt(context)!
    if (event.type === "scheduling.failed") {
      return event.nodes === nodes || `reported ${event.nodes} nodes, but its cache has ${nodes}`
    }
    const { evaluated, feasible, node } = event
    const enough = enoughOf(nodes)
    return feasible === enough || (feasible < enough && evaluated === nodes)
      || (feasible === 1 && evaluated === 1 && pod?.status.nominatedNodeName === node)
      || `stopped after evaluating ${evaluated} of ${nodes} nodes with ${feasible} feasible; expected ${enough}`
  }
})

/** Ties may be broken either way. */
const highestScoreIsChosen = always({
  id: "scheduler.highest-score-chosen",
  says: "the scheduler chooses a feasible node with the highest score",
  trust: { taken: "its snapshot of nodes and pods, which must match the committed state at the revisions that it "
    + "reports" },
  each: "scheduling.placed", ...ofAttempts,
  check: ({ node }, context) => {
    const { actor, history } = context
    const { began, expected } = attemptAt(context)!
    if (!("pod" in expected)) return expected
    const { around, feasible, kept, nodes, pod } = expected
    if (kept !== undefined || feasible.length < 2) return true
    const withImages = observedImages(history, pod, nodes, history.informers.revision(actor, "nodes", began.seq))
    if (withImages === undefined) return imagesUncertain
    const scores = scoresOf(pod, feasible, around, withImages)
    const chosen = scores.get(node) ?? Infinity
    const better = [...scores].find(([, score]) => score > chosen)
    return better === undefined
      || `chose ${node} with score ${chosen} for ${pod.metadata.name}; ${better[0]} has ${better[1]}`
  }
})

export const cycleResults: ReadonlyArray<Property> =
  [filterResultsAreCorrect, enoughNodesAreEvaluated, highestScoreIsChosen]
