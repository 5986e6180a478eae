/**
 * The cases in which one request of the scheduler fails or is slow. Each has its own cluster: a scheduler may try all
 * waiting pods again after any change, so another case's pod would hide a missing retry.
 */
import { after, patch } from "#properties/harness/engine/generators/sessions/steps.ts"
import type { CaseFault, Situation } from "#properties/harness/engine/suite/case.ts"
import {
  a,
  boundPod,
  isBound,
  isReported,
  newPod,
  schedulerProcess,
  setUp
} from "#properties/harness/engine/suite/components/scheduler/layout.ts"
import { cpu } from "#properties/harness/engine/suite/components/scheduler/node-filters.ts"

type RequestFault = Extract<CaseFault, { readonly type: "request.fail" }>
type Request = Pick<RequestFault, "resource" | "verb">

/** A fault begins this long before the change. */
const lead_ms = 300
/** ASSUMED: shorter than a client's timeout. */
const slow_ms = 4_000
/** A process may take 10 s to start before any work is due. */
const pastStartUp_ms = 12_000

const failing = (request: Request): RequestFault => ({
  type: "request.fail",
  at_ms: -lead_ms,
  process: schedulerProcess,
  nth: 1,
  outcome: "error",
  duration_ms: 0,
  ...request
})
const slow = (request: Request): RequestFault => ({ ...failing(request), outcome: "stall", duration_ms: slow_ms })

const binding: Request = { verb: "create", resource: "pods/binding" }
const large = { main: cpu("3") }

export const failedWrites: ReadonlyArray<Situation> = [
  {
    name: "The only Binding fails once, and nothing else changes",
    given: setUp({}),
    when: [newPod(large)],
    faults: [failing(binding)],
    isAlone: true,
    ends: isBound(true)
  },
  {
    name: "The only report of an unschedulable pod fails once, and nothing else changes",
    given: setUp({}),
    when: [newPod({ main: cpu("5") })],
    faults: [failing({ verb: "update", resource: "pods/status" }), failing({ verb: "patch", resource: "pods/status" })],
    lasts_ms: pastStartUp_ms,
    isAlone: true
  }
]

const touched = { metadata: { annotations: { "plimsoll.test/touched": "true" } } }

export const slowBindings: ReadonlyArray<Situation> = [
  {
    name: "A pod and its node change during a slow Binding, and then a second pod needs the same place",
    given: setUp({}),
    when: [
      newPod(large),
      after(1_000, patch("pods", "pod", touched)),
      patch("nodes", a, touched),
      after(1_000, newPod(large, "second"))
    ],
    faults: [slow(binding)],
    isAlone: true,
    ends: [...isBound(true), ...isBound(false, "second")]
  }
]

const crash: CaseFault = { type: "process.crash", at_ms: -2 * lead_ms, process: schedulerProcess, restart_ms: 1_000 }

/** The pod fits only if the scheduler knows the node, and the second one only if it does not know the neighbour. */
const restartingWith = (says: string, fault: RequestFault): Situation => ({
  name: `Pods arrive while the process restarts, and ${says}`,
  given: setUp({ others: [boundPod("neighbour", { main: cpu("2") })] }),
  when: [after(8_000, newPod()), newPod(large, "second")],
  faults: [crash, fault],
  lasts_ms: pastStartUp_ms,
  isAlone: true,
  ends: [...isBound(true), ...isReported]
})

/** The faults name no verb, because a client may get its first list from a watch. */
export const restarts: ReadonlyArray<Situation> = [
  restartingWith("its list of nodes is slow", slow({ resource: "nodes" })),
  restartingWith("its list of pods is slow", slow({ resource: "pods" })),
  restartingWith("its list of nodes fails once", failing({ resource: "nodes" }))
]
