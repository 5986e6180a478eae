/** The scheduler's cases that its tables and the families produce, but that other cases cover. */
import { obstacles } from "#properties/cases/components/scheduler/wake-ups.ts"
import { type Covered, needlessExpiry, needlessRestart } from "#properties/cases/components/shared/covered.ts"

const wakeUp = (obstacle: string, remedy: string): string => `A pod that waits for ${obstacle} is bound when ${remedy}`

/** A new list reports a new object as a watch does. Other cases still miss a new Node and a new pod. */
const additions = [
  ...obstacles.filter(({ says }) => says !== "CPU").map(({ says }) => wakeUp(says, "a node is added")),
  wakeUp("the node that its matchFields name", "a node is added"),
  wakeUp("a pod of another namespace", "such a pod is created on the node")
]

/** Each is a variant of an obstacle whose own case keeps its expired watch. */
const deletions = [
  "a node with room for one more pod",
  "the host port of another pod's sidecar",
  "a rack without a pod that one of its two anti-affinity terms selects",
  "a rack without a pod that avoids it by one of two terms"
].map((obstacle) => wakeUp(obstacle, "the other pod is deleted"))

/** These remedies change a pod or a Node, so the watches of storage miss nothing. */
const outsideStorage = [
  wakeUp("the node that its volume needs", "the node moves to the volume's zone"),
  wakeUp("a node that its volume's affinity matches", "the node gets the label"),
  wakeUp("a ReadWriteOncePod volume", "the other pod is deleted"),
  wakeUp("a node with room for its volume", "the other pod is deleted")
]

/** A pod in either terminal phase leaves the scheduler's view. The cases about CPU have both phases. */
const secondPhases = ["a host port", "a rack without a pod that its anti-affinity selects"].map((obstacle): Covered => [
  wakeUp(obstacle, "the other pod has Failed"),
  wakeUp(obstacle, "the other pod has Succeeded")
])

export const covered: ReadonlyArray<Covered> = [
  ...[...additions, ...deletions].map(needlessExpiry),
  ...outsideStorage.map((name): Covered => [`${name}, and the watches of storage expire`, name]),
  ...secondPhases,
  needlessRestart("reports an unschedulable pod", "A pod that fits no node is reported as unschedulable")
]
