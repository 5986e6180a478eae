/** The address at which the API server calls a webhook. Source: apiserver util/webhook/client.go, v1.36. */

export interface WebhookService {
  readonly name: string
  readonly namespace: string
  readonly port?: number
  readonly path?: string
}

export interface WebhookClient {
  readonly url?: string
  readonly service?: WebhookService
}

/** "NAME.NAMESPACE.svc:PORT". */
export const serviceHost = ({ name, namespace, port = 443 }: WebhookService): string =>
  `${name}.${namespace}.svc:${port}`

/** Undefined for a webhook behind a Service that is not among `hosts`, because simulated pods cannot answer. */
export const webhookUrl = ({ service, url }: WebhookClient, hosts: ReadonlyArray<string> = []): string | undefined => {
  if (service === undefined) return url
  return hosts.includes(serviceHost(service)) ? `https://${serviceHost(service)}${service.path ?? ""}` : undefined
}
