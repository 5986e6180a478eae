/** The cases of CSIStorageCapacity. Each has a driver of its own, of which its PVC asks 1 GiB. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { create, type Fields, named, patch, type Steps } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import {
  a,
  arrival,
  fits,
  hostname,
  inOtherNamespace,
  isRejected,
  type Layout,
  newPod,
  openNode,
  promptly,
  schedulerProcess,
  setUp,
  waiting,
  waits
} from "#properties/cases/components/scheduler/layout.ts"
import { b } from "#properties/cases/components/scheduler/pod-filters.ts"
import { claim, isSelected, local, onNode, volume, withData } from "#properties/cases/components/scheduler/volumes.ts"
import { change, own } from "#properties/cases/objects.ts"
import { addedAndReplaced, deleted, patched, replaced, type WatchedObject } from "#properties/cases/watched-objects.ts"
import { missedByWatch } from "#properties/cases/watch-faults.ts"
import { checking, withChecks } from "#properties/cases/requirements.ts"

const capacities = "csistoragecapacities"
const provisioner = own("driver")

const pool = (fields: Fields, name = "pool"): SessionStep =>
  create(
    capacities,
    named(name, { storageClassName: local, nodeTopology: { matchLabels: { [hostname]: a } }, ...fields })
  )

const driver = create("csidrivers", named(provisioner, { spec: { storageCapacity: true } }))

const tracked = (...others: Steps): Layout =>
  withData(
    driver,
    create("storageclasses", named(local, { provisioner, volumeBindingMode: "WaitForFirstConsumer" })),
    ...others,
    claim("data")
  )

const untracked = change("csidrivers", provisioner, { storageCapacity: false })

const selects = (reason: string, ...others: Steps): Situation =>
  withChecks(
    ["sched.volumes/select"],
    arrival(`A node is selected for a PVC ${reason}`, tracked(...others), isSelected)
  )

const selectsAfter = (says: string, step: SessionStep): Situation => ({
  name: `A node is selected for a PVC that waits for storage capacity when ${says}`,
  checks: ["sched.filter.unbound/size", "sched.retry/storage"],
  given: waiting(tracked(pool({ capacity: "1023Mi" }))),
  when: [step],
  // The change of any volume would hide a missing wake-up.
  isAlone: true,
  ...promptly(isSelected)
})

const insufficient: Readonly<Record<string, Steps>> = {
  "is not published": [],
  "is too small": [pool({ capacity: "1023Mi" })],
  "has no size": [pool({})],
  "has too small a maximumVolumeSize": [pool({ capacity: "9Gi", maximumVolumeSize: "1023Mi" })],
  "is spread over two small pools": [pool({ capacity: "600Mi" }), pool({ capacity: "600Mi" }, "second")],
  "is of another StorageClass": [pool({ capacity: "9Gi", storageClassName: own("other") })],
  "is on another node": [pool({ capacity: "9Gi", nodeTopology: { matchLabels: { [hostname]: b } } })],
  "has no nodeTopology": [pool({ capacity: "9Gi", nodeTopology: undefined })]
}

const futurePool: WatchedObject = {
  says: "The storage capacity of a future pod",
  given: setUp(tracked()),
  creation: pool({ capacity: "1Gi" }),
  afterwards: [newPod(tracked())]
}
const futureDriver: WatchedObject = {
  ...futurePool,
  says: "The CSIDriver of a future pod without storage capacity",
  given: futurePool.given.filter((step) => step !== driver),
  creation: driver
}

const changes: ReadonlyArray<Situation> = checking(
  ["sched.filter.unbound/capacity"],
  [
    { ...deleted(futurePool), ends: isRejected() },
    { ...replaced(futurePool), ends: isSelected },
    ...addedAndReplaced(futureDriver).map((situation) => ({ ...situation, ends: isRejected() })),
    { ...deleted(futureDriver), ends: isSelected },
    { ...patched(futureDriver, "stops tracking it", { spec: { storageCapacity: false } }), ends: isSelected }
  ]
)

export const storageCapacity: ReadonlyArray<Situation> = [
  ...changes,
  ...changes.flatMap((situation) => missedByWatch(schedulerProcess, situation)),
  ...checking(
    ["sched.filter.unbound/size"],
    [
      selects("if its storage capacity just suffices", pool({ capacity: "1Gi" })),
      selects("if only its maximumVolumeSize suffices", pool({ capacity: "1Mi", maximumVolumeSize: "1Gi" }))
    ]
  ),
  ...checking(
    ["sched.filter.unbound/capacity"],
    [
      selects("if the capacity has an empty nodeTopology", pool({ capacity: "1Gi", nodeTopology: {} })),
      selects("if the capacity is published in another namespace", ...inOtherNamespace(pool({ capacity: "1Gi" }))),
      selects("if no other node has storage capacity", openNode(b), pool({ capacity: "1Gi" })),
      selects("if its driver does not track capacity", untracked, pool({ capacity: "1Mi" }))
    ]
  ),
  ...Object.entries(insufficient).map(([says, pools]) =>
    withChecks(["sched.filter.unbound/capacity"], waits(`if its storage capacity ${says}`, tracked(...pools)))
  ),
  withChecks(
    ["sched.filter.unbound/choose"],
    fits("without storage capacity if a volume exists already", tracked(volume("data", onNode(a))))
  ),
  selectsAfter("the capacity grows", patch(capacities, "pool", { capacity: "1Gi" })),
  selectsAfter("a larger pool is published", pool({ capacity: "1Gi" }, "second"))
]
