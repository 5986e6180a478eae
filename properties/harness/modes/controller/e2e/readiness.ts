/** Asks the controller's real process whether it is ready, because its simulated pod is ready in any case. */
import { once } from "node:events"
import { type IncomingMessage, request } from "node:http"
import { connect } from "node:net"
import type { Duplex } from "node:stream"
import type { Pod } from "#model/objects/pod.ts"
import { serviceHost, type WebhookService } from "#model/objects/webhook-url.ts"
import type { Container } from "#harness/modes/controller/trials/shipped/pod-environment.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"
import type { Endpoint } from "#harness/external/server/private-server.ts"
import { valuesAt } from "#harness/manifests/application/objects.ts"

const answer_max_ms = 1_000
const webhookServices = [
  ["mutatingwebhookconfigurations", "webhooks.clientConfig.service"],
  ["validatingwebhookconfigurations", "webhooks.clientConfig.service"],
  ["customresourcedefinitions", "spec.conversion.webhook.clientConfig.service"]
] as const

/** Resolves to undefined if the process does not listen there. */
const connectTo = async ({ network, simulation }: Endpoint, port: number): Promise<Duplex | undefined> => {
  if (simulation !== undefined) return simulation.connect(port)
  if (network !== undefined) return network.connect(port).catch(() => undefined)
  const socket = connect(port, "127.0.0.1")
  return once(socket, "connect").then(
    () => socket,
    () => undefined
  )
}

/** The ports of the process to which the cluster sends webhooks. */
const webhookPortsIn = (cluster: LiveCluster): ReadonlySet<number> => {
  const services = webhookServices.flatMap(([resource, path]) =>
    [...cluster.committed(resource).values()].flatMap((object) => valuesAt(object, path))
  )
  return new Set(services.flatMap(({ value }) => cluster.webhookPorts?.get(serviceHost(value as WebhookService)) ?? []))
}

/** Returns a port of its webhooks on which the process does not listen, if there is one. */
export const closedWebhookPort = async (endpoint: Endpoint, cluster: LiveCluster): Promise<number | undefined> => {
  for (const port of webhookPortsIn(cluster)) {
    const connection = await connectTo(endpoint, port)
    if (connection === undefined) return port
    connection.on("error", () => {}).destroy()
  }
  return undefined
}

const statusOf = async (connection: Duplex, path: string): Promise<number | undefined> => {
  const signal = AbortSignal.timeout(answer_max_ms)
  try {
    const sent = request({ path, signal, createConnection: () => connection })
    const [response] = (await once(sent.on("error", () => {}).end(), "response")) as [IncomingMessage]
    return response.on("error", () => {}).statusCode
  } catch {
    return undefined
  } finally {
    connection.destroy()
  }
}

/** Says how the container's readiness probe fails. Only a probe over plain HTTP is sent. */
export const probeFailure = async (endpoint: Endpoint, pod: Pod, name: string): Promise<string | undefined> => {
  const { ports = [], readinessProbe } = pod.spec.containers.find((one) => one.name === name) as Container
  const { path = "/", port: given, scheme } = readinessProbe?.httpGet ?? {}
  if (given === undefined || scheme === "HTTPS") return undefined
  const port = ports.find((declared) => declared.name === given)?.containerPort ?? Number(given)
  const connection = await connectTo(endpoint, port)
  const status = connection && (await statusOf(connection, path.replace(/^\/?/, "/")))
  if (status !== undefined && status < 400) return undefined
  return `its readiness probe gets ${status ?? "no response"} from ${path} on port ${port}`
}
