/** Vectors for one sync of a StatefulSet, from model/controllers/stateful-set/rules.ts. */
import { openCreations, openDeletions } from "#model/controllers/stateful-set/rules.ts"
import { viewOf } from "#model/controllers/stateful-set/view.ts"
import type { Pod } from "#model/objects/pod.ts"
import { millisOf } from "#model/objects/time.ts"
import type { ObservedObjects } from "#model/observed.ts"
import { now } from "#harness/spec/rule-vectors/objects.ts"
import { type Allowed, exactly, type Random, type RuleFile, ruleFile } from "#harness/spec/rule-vectors/rule-file.ts"
import { type Health, healths, workload, workloadPod } from "#harness/spec/rule-vectors/workloads.ts"

interface Input {
  readonly now: string
  readonly statefulSet: ObservedObjects["statefulsets"]
  readonly pods: ReadonlyArray<Pod>
}
/** The pod of one ordinal: "available" is of the update revision, and "old available" of the current one. */
type Slot = Health | `old ${Health}` | "absent"

const syncing = (spec: object, ...slots: ReadonlyArray<Slot>): Input => ({
  now,
  statefulSet: workload(
    "StatefulSet",
    { replicas: 3, ...rolling(0), ...spec },
    { replicas: 0, currentRevision: "old", updateRevision: "new" }
  ),
  pods: slots.flatMap((slot, ordinal) =>
    slot === "absent"
      ? []
      : [workloadPod(`web-${ordinal}`, slot.startsWith("old ") ? "old" : "new", slot.replace("old ", "") as Health)]
  )
})
const rolling = (partition: number): object => ({
  updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition } }
})
const onDelete = { updateStrategy: { type: "OnDelete" } }
const parallel = { podManagementPolicy: "Parallel" }

const chosen: Readonly<Record<string, Input>> = {
  "the first pod": syncing({}),
  "all pods in parallel": syncing(parallel),
  "the predecessor is available": syncing({}, "available"),
  "the predecessor is within minReadySeconds": syncing({}, "new"),
  "a terminating pod keeps its ordinal": syncing(parallel, "terminating", "available", "available"),
  "a failed pod": syncing({}, "available", "Failed", "Failed"),
  "a scale-down begins at the highest": syncing({ replicas: 1 }, "available", "available", "available"),
  "a scale-down waits for the desired pods": syncing({ replicas: 1 }, "unready", "available"),
  "the only unready surplus pod": syncing({ replicas: 1 }, "available", "available", "unready"),
  "two unready surplus pods": syncing({ replicas: 1 }, "available", "unready", "unready"),
  "a pod below the first ordinal": syncing({ replicas: 1, ordinals: { start: 1 } }, "available", "available"),
  "an update begins at the highest": syncing({}, "old available", "old available", "old available"),
  "an update waits for the updated pod": syncing(parallel, "old available", "old available", "new"),
  "an update ends at the partition": syncing(rolling(2), "old available", "old available", "available"),
  "a new pod below the partition": syncing(rolling(1)),
  "an ordered update waits for an unready old pod": syncing({}, "old available", "old available", "old unready"),
  "OnDelete replaces nothing": syncing(onDelete, "old available", "old available", "old available")
}

const anyInput = (random: Random): Input => {
  const spec = {
    replicas: random.between(1, 3),
    ordinals: { start: random.pick([0, 0, 1]) },
    ...(random.chance(0.5) && parallel),
    ...random.pick([rolling(0), rolling(0), rolling(1), onDelete])
  }
  return syncing(
    spec,
    ...random.list(2, 4, (): Slot => {
      const health = random.chance(0.65) ? "available" : random.pick(healths)
      return random.pick([health, health, `old ${health}`, `old ${health}`, "absent"])
    })
  )
}

const allowed = ({ pods, statefulSet }: Input): Allowed => {
  const decision = { view: viewOf(statefulSet, pods, { current: "old", update: "new" }, millisOf(now)), chosen: [] }
  return exactly({
    create: Object.fromEntries(
      [...openCreations(decision)].map(({ isUpdated, ordinal }) => [`web-${ordinal}`, isUpdated ? "new" : "old"])
    ),
    delete: openDeletions(decision).map((ordinal) => `web-${ordinal}`)
  })
}

export const statefulSetRule = (): RuleFile =>
  ruleFile({
    rule: "stateful-set-sync",
    source: "pkg/controller/statefulset/stateful_set_control.go (updateStatefulSet)",
    description:
      "The pods that one sync of a StatefulSet creates and deletes, as the chart stateful-set.decision " +
      "specifies. Input: the `statefulSet`, whose status names its two revisions, its `pods`, and the controller's " +
      "time `now`. Output: `create` maps each new pod's name to its revision, and `delete` has the sorted names.",
    chosen,
    generated: [40, anyInput],
    allowed
  })
