/** Starts the real etcd members and API servers of a run, each beside its stand-in on a control-plane machine. */
import { Effect, type Scope } from "effect"
import { readinessPeriod_ms } from "#model/limits/api-server.ts"
import { controlPlane, type Topology } from "#harness/generate/run-input.ts"
import { RealApiServer } from "#harness/external/on-kubernetes/api-server.ts"
import { Commits } from "#harness/external/on-kubernetes/commits.ts"
import { serverFlags, writeCredentials } from "#harness/external/on-kubernetes/server-command.ts"
import { WatchedMember } from "#harness/external/on-kubernetes/watched-member.ts"
import { temporaryDirectory } from "#harness/processes/temporary-directory.ts"
import type { BadInput } from "#harness/files/bad-input.ts"
import { clientPort, memberCommand, settingFlagsOf } from "#harness/external/real-etcd/command.ts"
import type { Ensemble } from "#harness/external/real-etcd/member-process.ts"
import { openMachines } from "#harness/external/virtual-time/machines.ts"

export interface ControlPlaneCommands {
  readonly etcd: ReadonlyArray<string>
  readonly apiServer: ReadonlyArray<string>
}

export interface ControlPlaneOptions extends Pick<Ensemble, "cluster" | "onFailure"> {
  readonly onOutput: ((text: string) => void) | undefined
}

export interface ControlPlane {
  /** True once an API server has become ready. */
  readonly hasServed: boolean
}

export const startControlPlane = (
  commands: ControlPlaneCommands,
  topology: Topology,
  { cluster, onFailure, onOutput }: ControlPlaneOptions
): Effect.Effect<ControlPlane, BadInput, Scope.Scope> =>
  Effect.gen(function* () {
    const { stage } = cluster
    const machines = yield* openMachines(stage)
    const onLine: Ensemble["onLine"] = (process, text) => onOutput?.(`${process}: ${text}`)
    const ensemble: Ensemble = { cluster, machines, blocks: undefined, onLine, onFailure }
    const commits = new Commits()
    const hosts = controlPlane(topology)

    const settings = yield* settingFlagsOf(commands.etcd)
    const addresses = hosts.slice(0, topology.etcds).map((machine) => machines.addressOf(machine))
    const members = addresses.map((_, index) => {
      const command = memberCommand(commands.etcd, settings, topology, addresses, index)
      return new WatchedMember(index, command, commits, ensemble)
    })

    const { flags, token } = writeCredentials(yield* temporaryDirectory("credentials"), stage.simulation)
    const etcdUrls = addresses.map((address) => `http://${address}:${clientPort}`)
    const servers = hosts.slice(0, topology.apiServers).map((machine, index) => {
      const { ip } = stage.world.machines.get(machine)!.nodeNetwork
      const command = [...commands.apiServer, ...flags, ...serverFlags(topology, etcdUrls, ip)]
      return new RealApiServer({ index, command, commits, token, hasRbac: topology.rbac === true }, ensemble)
    })

    const poll = (): void => {
      for (const polled of [...members, ...servers]) polled.poll()
      stage.simulation.after(readinessPeriod_ms, poll)
    }
    poll()
    return {
      get hasServed(): boolean {
        return servers.some(({ hasServed }) => hasServed)
      }
    }
  })
