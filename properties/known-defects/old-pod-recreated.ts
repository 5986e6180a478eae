/**
 * Without `rollingUpdate`, a missing pod gets the current revision if its ordinal is below status.currentReplicas. With
 * the policy Parallel the same sync deletes that pod for its update, and decrements a count that never included it. If
 * no other pod has that revision, the API server refuses the count of -1, so the next sync does the same.
 */
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { RefusedStatuses } from "#properties/controllers/stateful-set/refused-statuses.ts"
import type { History, Part } from "#properties/history.ts"
import type { Moment } from "#properties/history/versioned.ts"
import type { Finding, KnownDefect } from "#properties/property/known-defect.ts"

class StuckSets implements Part {
  readonly #refused = new RefusedStatuses()
  readonly hears = this.#refused.hears
  readonly #moment: Moment

  constructor(moment: Moment) {
    this.#moment = moment
  }

  onEvent(line: Line): void {
    this.#refused.onEvent(line)
  }

  get now(): ReturnType<RefusedStatuses["at"]> {
    return this.#refused.at(this.#moment.seq)
  }
}

const cause = ({ line, objects }: Finding, history: History): boolean => {
  const sets = history.part(StuckSets).now
  if (line?.event.type !== "request.sent") return sets.some(({ metadata }) => metadata.uid === objects[0]?.uid)
  const { key, resource } = line.event
  const setKey = resource === "pods" ? key.replace(/-\d+$/, "") : key
  return (resource === "pods" || resource === "statefulsets") && sets.some((set) => keyOf(set) === setKey)
}

export const oldPodRecreated: KnownDefect = {
  name: "old-pod-recreated",
  says: "a Parallel StatefulSet without `rollingUpdate` creates and deletes its last outdated pod without end",
  requires: "The API server has refused its status as invalid, and the stored status counts a current pod",
  source: "pkg/controller/statefulset newVersionedStatefulSetPod, updateStatefulSet",
  scenario: "examples/known-defects/old-pod-recreated.scenario.yaml",
  isSimulated: true,
  breaks: ["cluster.no-hot-loop"],
  uses: [StuckSets],
  cause
}
