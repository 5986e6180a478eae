/** Adds the machines and processes of the control plane. */
import { replaces } from "#model/events/replaceable.ts"
import { controllersOf } from "#impl/cluster/controllers.ts"
import * as apiServer from "#impl/api-server.ts"
import { withEvents } from "#impl/client/events.ts"
import * as controllerManager from "#impl/controller-manager.ts"
import * as etcd from "#impl/etcd.ts"
import * as abstractEndpoint from "#impl/etcd/abstract-endpoint.ts"
import { AbstractStore } from "#impl/etcd/abstract-store.ts"
import * as storage from "#impl/storage.ts"
import * as scheduler from "#impl/scheduler.ts"
import type { World } from "#impl/sim/world.ts"
import { servedResources } from "#model/kinds/catalogue.ts"
import type { Restored } from "#impl/cluster/snapshot.ts"
import type { Options, Parts } from "#impl/cluster/options.ts"
import type { Topology } from "#impl/cluster/topology.ts"

const times = (count: number): ReadonlyArray<number> => Array.from({ length: count }, (_, i) => i)

/** The capacity of a control-plane machine is irrelevant, because no pod is scheduled on it. */
const controlPlaneCapacity = { cpu: "8", memory: "32Gi", pods: "0" }

/**
 * Generated pods specify numeric priorities.
 * Deviates: The Priority admission plugin is disabled unless the topology has `programs`, so a pod may set
 * `spec.priority` directly. Kubernetes accepts only a `priorityClassName`. (row direct-priority)
 */
export const disabledAdmissionPluginsOf = ({
  disabledAdmissionPlugins,
  programs
}: Pick<Topology, "disabledAdmissionPlugins" | "programs">): ReadonlyArray<string> =>
  disabledAdmissionPlugins ?? (programs === undefined ? ["Priority"] : [])

const addStore = (
  world: World,
  members: ReadonlyArray<string>,
  topology: Topology,
  parts: Parts,
  restored: Restored | undefined
): void => {
  const { etcdSnapshotCatchUpEntries: catchUpEntries, etcdSnapshotCount: snapshotCount, store } = topology
  const { etcdAppendBatch: appendBatch, etcdWatchBatch: watchBatch } = topology
  const abstract = store && new AbstractStore(parts.etcd)
  const empty = abstract && abstractEndpoint.program(abstract, world.quorum(members), watchBatch)
  const endpoint = restored?.intoStore(abstract!, empty!) ?? empty
  for (const [i, id] of members.entries()) {
    const config = { members, id, snapshotCount, catchUpEntries, watchBatch, appendBatch }
    const program = endpoint ?? etcd.program(config, parts.etcd)
    world.addProcess({ name: id, machine: `cp-${i}`, program })
  }
}

const elects = ({ leaderElect = true }: Topology, instances: number): boolean => leaderElect || instances > 1

const addSchedulers = (world: World, topology: Topology, parts: Parts): void => {
  const { hasStorage = false } = topology
  const served = servedResources(topology.resources)
  for (const i of times(topology.schedulers)) {
    const spreadsByDefault = topology.programs !== undefined
    const leaderElect = elects(topology, topology.schedulers)
    const program = scheduler.program(
      { hasStorage, leaderElect, served, spreadsByDefault },
      { ...parts.scheduler, release: topology.kubernetes }
    )
    world.addProcess({
      name: `scheduler/${i}`,
      machine: `cp-${i}`,
      program: topology.events === true ? withEvents("kube-scheduler", program) : program
    })
  }
}

export const addControlPlane = (
  world: World,
  topology: Topology,
  parts: Parts,
  webhooks: Pick<Options, "serviceWebhooks" | "webhookPort">,
  restored: Restored | undefined
): void => {
  const members = times(topology.etcds).map((i) => `etcd/${i}`)
  const { hasStorage = false, serviceRange } = topology
  const served = servedResources(topology.resources)
  const machines = Math.max(topology.etcds, topology.apiServers, topology.schedulers, topology.controllerManagers)
  for (const i of times(machines)) {
    world.addMachine({ name: `cp-${i}`, role: "control-plane", capacity: controlPlaneCapacity, labels: {} })
  }
  if (!replaces(topology.replaced, "etcd")) addStore(world, members, topology, parts, restored)
  const isReal = replaces(topology.replaced, "api-server")
  for (const i of times(isReal ? 0 : topology.apiServers)) {
    world.addProcess({
      name: `api-server/${i}`,
      machine: `cp-${i}`,
      program: apiServer.program(
        {
          id: i,
          etcdEndpoints: members,
          resources: served,
          ...webhooks,
          webhookHosts: topology.webhookHosts,
          disabledAdmissionPlugins: disabledAdmissionPluginsOf(topology),
          kubernetes: topology.kubernetes,
          rbac: topology.rbac === true,
          hasSystemClasses: topology.rootCertificate !== undefined && topology.snapshot === undefined,
          ...(serviceRange === undefined ? {} : { serviceRange }),
          ...(topology.etcdCompaction_ms === undefined ? {} : { etcdCompaction_ms: topology.etcdCompaction_ms })
        },
        parts.apiServer
      )
    })
  }
  world.addBalancer(
    "api-server",
    times(topology.apiServers).map((i) => `api-server/${i}`)
  )
  addSchedulers(world, topology, parts)
  const controllers = controllersOf(world, topology, parts)
  const { controllerRequests_per_s: rate_per_s } = topology
  const limitConfig = rate_per_s === undefined ? {} : { rateLimit: { rate_per_s, burst: rate_per_s } }
  const leaderElect = elects(topology, topology.controllerManagers)
  for (const i of times(topology.controllerManagers)) {
    if (hasStorage) {
      const drivers = storage.driversWith(topology.replacedDrivers ?? [], replaces(topology.replaced, "kubelet"))
      const program = storage.program(parts.storage, topology.hasStorageClasses, topology.addonsElect, drivers)
      world.addProcess({ name: `csi-driver/${i}`, machine: `cp-${i}`, program })
    }
    if (isReal) continue
    const program = controllerManager.program({ controllers, leaderElect, ...limitConfig }, parts.controllerManager)
    world.addProcess({
      name: `controller-manager/${i}`,
      machine: `cp-${i}`,
      program: topology.events === true ? withEvents("kube-controller-manager", program) : program
    })
  }
}
