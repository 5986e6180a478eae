/**
 * The API server, through which all objects are read and written. Any number of instances run on one etcd. Each has a
 * watch cache per resource, and serves as soon as all of them are initialized. Spec: model/api-server.ts.
 *
 * Deviates: The API server has no audit logging and no API Priority and Fairness. Components are not authenticated.
 * (row client-requests)
 */
import { Effect } from "effect"
import { Admission } from "#impl/api-server/admission.ts"
import { Authorization } from "#impl/api-server/authorization.ts"
import { Cacher } from "#impl/api-server/cacher.ts"
import { Catalogue } from "#impl/api-server/catalogue.ts"
import { compactor } from "#impl/api-server/compactor.ts"
import type { ServerContext } from "#impl/api-server/context.ts"
import { DefinitionControllers } from "#impl/api-server/definitions.ts"
import { EtcdClient } from "#impl/api-server/etcd-client.ts"
import { Gate } from "#impl/api-server/gate.ts"
import { watchHealth } from "#impl/api-server/health.ts"
import { defaultParts, type Parts } from "#impl/api-server/parts.ts"
import { keepAggregatedRoles } from "#impl/api-server/rbac/aggregation.ts"
import { storeBootstrapPolicy } from "#impl/api-server/rbac/bootstrap.ts"
import { Allocation } from "#impl/api-server/services/allocation.ts"
import { type Flags, keepSystemServices } from "#impl/api-server/services/system.ts"
import { Session } from "#impl/api-server/session.ts"
import { Storage } from "#impl/api-server/storage.ts"
import { keepSystemNamespaces, makeSystemNamespaces } from "#impl/api-server/system-namespaces.ts"
import { Journal, type StateOf } from "#impl/journal.ts"
import { NodeNetwork } from "#impl/ports/node-network.ts"
import type { ServiceWebhooks, WebhookPort } from "#impl/ports/webhooks.ts"
import { Draws, Network, Process } from "#impl/ports.ts"
import type { charts } from "#model/api-server.ts"
import type { EventOf } from "#model/events.ts"
import { etcdCompaction_ms } from "#model/limits/api-server.ts"
import { type Resource, resources } from "#model/kinds.ts"
import { definitions } from "#model/kinds/catalogue.ts"
import { rbacResources } from "#model/objects/rbac.ts"
import { makeSystemPriorityClasses } from "#impl/api-server/system-priority-classes.ts"

export type { Parts }
export { defaultParts }

export interface Config extends Flags {
  readonly id: number
  /** Addresses of the etcd members, e.g. "etcd/0". */
  readonly etcdEndpoints: ReadonlyArray<string>
  /** --etcd-compaction-interval. */
  readonly etcdCompaction_ms?: number
  /** The built-in resources that are served, as by --runtime-config (default: those of every cluster). */
  readonly resources?: ReadonlyArray<string>
  /** The release whose feature gates apply, if it is not the default one. */
  readonly kubernetes?: string | undefined
  /** --disable-admission-plugins. */
  readonly disabledAdmissionPlugins?: ReadonlyArray<string>
  /** --authorization-mode=RBAC. */
  readonly rbac?: boolean
  /** If true, the two system PriorityClasses are stored. */
  readonly hasSystemClasses?: boolean
  /** Without it, a webhook with a `url` is not called. */
  readonly webhookPort?: WebhookPort | undefined
  readonly serviceWebhooks?: ServiceWebhooks | undefined
  /** The Services whose webhooks `webhookPort` calls too. */
  readonly webhookHosts?: ReadonlyArray<string> | undefined
}
type State = StateOf<(typeof charts)["api-server.instance"]>

const servedBy = ({ rbac, resources: listed = resources }: Config): ReadonlyArray<Resource> =>
  (rbac === true ? [...new Set([...listed, ...rbacResources])] : listed) as ReadonlyArray<Resource>

/** Stores the bootstrap policy, and starts the aggregation of ClusterRoles. */
const startRbac = (context: ServerContext): Effect.Effect<Authorization> =>
  Effect.map(storeBootstrapPolicy(context), () => {
    keepAggregatedRoles(context)
    return new Authorization(context)
  })

export const program = (
  config: Config, parts: Partial<Parts> = {}
): Effect.Effect<never, never, Process | Network | NodeNetwork | Journal | Draws> => Effect.gen(function* () {
  const process = yield* Process
  const network = yield* Network
  const journal = yield* Journal
  const draws = yield* Draws
  const allParts: Parts = { ...defaultParts, ...parts }
  const wrote = (event: EventOf<"apiServer">, state: State): void =>
    journal.wrote("api-server.instance", process.name, event, state)

  wrote({ type: "apiServer.started" }, "starting")
  const etcd = new EtcdClient(process, network, draws, config.etcdEndpoints)
  const storage = new Storage(etcd, journal, allParts, `${process.name}#${process.incarnation}`)
  const served = servedBy(config)
  const cacherOf = (resource: Resource): Cacher => new Cacher(resource, process, journal, etcd, allParts)
  const cachers = Object.fromEntries(served.map((one) => [one, cacherOf(one)])) as ServerContext["cachers"]
  const base = { process, draws, storage, parts: allParts, cachers }
  const context: ServerContext = {
    ...base, journal, etcd, gate: new Gate(process), services: new Allocation(base),
    webhookPort: config.webhookPort, serviceWebhooks: config.serviceWebhooks, webhookHosts: config.webhookHosts,
    catalogue: new Catalogue(base, (resource) => {
      const cacher = cacherOf(resource)
      cacher.onChange = () => controllers.wake()
      process.fork(cacher.initialise)
      return cacher
    }, config.kubernetes),
    admission: new Admission(base, config.disabledAdmissionPlugins ?? [])
  }
  const controllers = new DefinitionControllers(context)
  if (served.includes(definitions)) cachers[definitions].onChange = () => controllers.wake()
  yield* Effect.forEach(served, (resource) => context.cachers[resource].initialise, { concurrency: "unbounded" })

  yield* makeSystemNamespaces(context)
  if (config.hasSystemClasses === true) yield* makeSystemPriorityClasses(context)
  const authorization = config.rbac === true ? yield* startRbac(context) : undefined
  yield* Effect.forkChild(keepSystemServices(context, config, (yield* NodeNetwork).ip))
  yield* Effect.forkChild(keepSystemNamespaces(context))
  yield* Effect.forkChild(compactor(process, etcd, config.etcdCompaction_ms ?? etcdCompaction_ms))
  const sessions = new Set<Session>()
  let connections = 0
  const open = (): void => {
    network.listen((connection) => {
      connections += 1
      sessions.add(new Session(context, connection, `${process.incarnation}.${connections}`,
        (session) => sessions.delete(session), authorization))
    })
    wrote({ type: "apiServer.becameReady" }, "ready")
  }
  open()

  /**
   * On SIGTERM, finishes in-flight requests and rejects new ones with Retry-After. Then it closes the watches and
   * connections, so that clients move to another server.
   */
  const stop = Effect.gen(function* () {
    network.unlisten()
    wrote({ type: "apiServer.draining" }, "draining")
    yield* context.gate.close
    for (const session of sessions) session.closeWatches("stopped")
    for (const session of sessions) session.connection.close()
    wrote({ type: "apiServer.stopped" }, "stopped")
  })
  const unready = (): void => {
    network.unlisten()
    wrote({ type: "apiServer.becameUnready" }, "unready")
  }
  return yield* watchHealth(process, etcd, { ready: open, unready }).pipe(Effect.onInterrupt(() => stop))
})
