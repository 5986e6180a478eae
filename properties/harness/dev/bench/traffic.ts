/** The standard cluster with Services, and clients that send requests continuously from pods, nodes and outside. */
import { charts } from "#model/cluster.ts"
import type { Operation } from "#model/events/operations.ts"
import type { Line } from "#model/events.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { standardRun } from "#harness/dev/bench/cluster.ts"
import { cost_ms, measured, type Measured } from "#harness/dev/bench/measured.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { Conformance } from "#harness/checks/conformance.ts"
import { run } from "#harness/run.ts"

const services = 4
const clients = 10
const requestInterval_ms = 1_000
const trafficStart_ms = 60_000

/** Two of five clients use a node port, one of them from outside. */
const operations = (safety_ms: number): ReadonlyArray<Operation> => {
  const serviceOperations =
    Array.from({ length: services }, (_, i): Operation => ({ type: "service.create", id: 1_000 + i,
    at_ms: 12_000 + i * 100, name: `svc-${i}`, set: `web-${i}`, kind: "NodePort" }))
  const trafficOperations = Array.from({ length: clients }, (_, i): Operation => {
    const from = (["pod", "node", "outside", "pod", "pod"] as const)[i % 5]!
    const door = i % 5 === 1 || i % 5 === 2 ? { door: `worker-${1 + (i + 1) % 5}` } : {}
    return { type: "traffic.send", id: 2_000 + i, at_ms: trafficStart_ms + i * 10, service: `svc-${i % services}`, from,
      node: `worker-${1 + i % 5}`, ...door, count: Math.floor((safety_ms - trafficStart_ms) / requestInterval_ms),
      every_ms: requestInterval_ms }
  })
  return [...serviceOperations, ...trafficOperations]
}

export const trafficRun = (seed: number): RunInput => {
  const input = standardRun(seed)
  return { ...input, operations: [...input.operations, ...operations(input.safety_ms)] }
}

export const trafficBench = (): ReadonlyArray<Measured> => {
  const inputs = [11, 12, 13].map(trafficRun)
  const time = (): { readonly times: number; readonly requests: number } => {
    let virtual_ms = 0
    let requests = 0
    const record = ({ event }: Line): void => {
      if (event.type === "connection.sent") requests++
    }
    const cost = cost_ms(() => {
      for (const input of inputs) {
        virtual_ms += run(input, { properties, judge: () => new Conformance({ charts }), collect: true, record })
          .counts.virtual_ms
      }
    })
    return { times: virtual_ms / cost, requests: requests / cost * 1_000 }
  }
  time()
  const rounds = [0, 1, 2].map(time)
  return [
    { name: "simulated time / time on one core, Services and traffic", ...measured(rounds.map(({ times }) => times)),
      unit: "times" },
    { name: "client requests in that run", ...measured(rounds.map(({ requests }) => requests)), unit: "a second" }
  ]
}
