/**
 * The simulated process "kube-proxy/<machine>" when a real kube-proxy takes its place. It writes the adapter's rules
 * into the node's kernel, and records each sync with the events of the simulated kube-proxy. They are no steps of that
 * one's chart, so their chart is "run.kube-proxy".
 */
import { Effect } from "effect"
import { Journal } from "#impl/journal.ts"
import { Machine, Process } from "#impl/ports.ts"
import { NodeNetwork } from "#impl/ports/node-network.ts"
import type { EventOf } from "#model/events.ts"
import type { HandledObjects } from "#model/events/kube-proxy.ts"
import { clusterCidr } from "#model/limits/controllers/node-ipam.ts"
import type { HealthCheck, ServiceRule } from "#model/objects/service-rule.ts"
import type { exitMessage, MakeRelay } from "#harness/run/agent-relay.ts"

/** The adapter waits for the answer to each, which has `failure` if the kernel has refused the rules. */
type AdapterMessage =
  | {
      readonly type: "writeRules"
      readonly rules: ReadonlyArray<ServiceRule>
      readonly handled: HandledObjects
      readonly full: boolean
    }
  /** The last step of a sync. */
  | { readonly type: "serveChecks"; readonly checks: ReadonlyArray<HealthCheck> }

type Wrote = (chart: string, entity: string, event: EventOf<"proxier">, state: string) => void

const statusOf = (checks: ReadonlyArray<HealthCheck>, port: number): number | undefined => {
  const check = checks.find((one) => one.port === port)
  if (check === undefined) return undefined
  return check.endpoints > 0 ? 200 : 503
}

const ignore = (): void => {}

export const makeProxyRelay: MakeRelay = ({ send }) =>
  Effect.gen(function* () {
    const machine = yield* Machine
    const network = yield* NodeNetwork
    const process = yield* Process
    const wrote = (yield* Journal).wrote as Wrote
    const record = (event: EventOf<"proxier">, state: string): void =>
      wrote("run.kube-proxy", machine.name, event, state)
    let rules: ReadonlyArray<ServiceRule> = []

    const onMessage = (message: AdapterMessage | typeof exitMessage): Effect.Effect<void> => {
      if (message.type === "exited") return process.exit("the real kube-proxy exited")
      if (message.type === "serveChecks") {
        const { checks } = message
        network.serve((port) => statusOf(checks, port))
        record({ type: "proxier.synced", rules, ...(checks.length > 0 && { checks }) }, "clean")
        return Effect.succeed(send({}))
      }
      rules = message.rules
      record({ type: "proxier.syncBegan", full: message.full, handled: message.handled }, "syncing")
      return Effect.match(network.writeRules(rules), {
        onSuccess: () => send({}),
        onFailure: ({ reason }) => {
          record({ type: "proxier.syncFailed", reason }, "failed")
          send({ failure: reason })
        }
      })
    }

    const description = { name: machine.name, ip: network.ip, machineId: machine.machineId(), clusterCidr }
    return { description, onMessage, onRequest: ignore, onResult: ignore, onMail: ignore, onEvent: ignore }
  })
