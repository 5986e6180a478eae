/**
 * Stands in for cert-manager: issues the certificates that Certificate objects ask for, and injects their authority
 * into webhook configurations and definitions. It also supplies a serving certificate that a hook would create.
 * Deviates: One authority signs every certificate, whatever the issuer. Keys are Ed25519, and nothing expires.
 */
import { createHash, randomBytes } from "node:crypto"
import { certifyFromSeed, type KeyPair } from "#impl/http/certificates.ts"
import type { ApiObject } from "#model/kinds.ts"
import { serviceHost, type WebhookService } from "#model/objects/webhook-url.ts"
import { needsOf } from "#harness/manifests/application/needs.ts"
import { valuesAt } from "#harness/manifests/application/objects.ts"
import type { Shipped } from "#harness/modes/controller/trials/shipped/controller-workload.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"
import { sendOwn } from "#harness/external/server/owned-controller.ts"

const certificates = "certificates.cert-manager.io"
const injected = ["mutatingwebhookconfigurations", "validatingwebhookconfigurations", "customresourcedefinitions"]
export const issuerResources: ReadonlySet<string> = new Set([certificates, ...injected])

const textsAt = (object: object, path: string): ReadonlyArray<string> =>
  valuesAt(object, path).map(({ value }) => String(value))

const clientsOf = (object: ApiObject): ReturnType<typeof valuesAt> => [
  ...valuesAt(object, "webhooks.clientConfig"),
  ...valuesAt(object, "spec.conversion.webhook.clientConfig")
]

export class Issuer {
  readonly #cluster: LiveCluster
  readonly #shipped: Shipped
  readonly #seed: Buffer
  readonly #authority: KeyPair
  /** The uid and the generation of each Certificate that has its Secret. */
  readonly #issued = new Set<string>()
  #hasSupplied = false

  constructor(cluster: LiveCluster, shipped: Shipped) {
    this.#cluster = cluster
    this.#shipped = shipped
    this.#seed = cluster.host?.randomBytes(32) ?? randomBytes(32)
    this.#authority = certifyFromSeed({ name: "plimsoll-issuer" }, this.#seed)
  }

  async sync(): Promise<void> {
    for (const certificate of [...this.#cluster.committed(certificates).values()]) await this.#issue(certificate)
    for (const resource of injected) {
      for (const object of [...this.#cluster.committed(resource).values()]) await this.#inject(resource, object)
    }
  }

  /** Creates each missing Secret of the pod whose name speaks of certificates. Call it after `sync`. */
  async supply(): Promise<void> {
    const hosts = [...this.#shipped.webhookPorts.keys()].map((host) => host.replace(/:\d+$/, ""))
    for (const { kind, metadata } of needsOf(this.#shipped.workload)) {
      const { name, namespace = "" } = metadata
      if (kind !== "Secret" || !/cert|tls|webhook|admission/i.test(name)) continue
      if (this.#cluster.committed("secrets").has(`${namespace}/${name}`)) continue
      const { cert, key } = this.#certify(name, hosts)
      await this.#writeSecret(namespace, name, { cert, key }, { cert, key, ca: this.#authority.cert })
      this.#hasSupplied = true
    }
    await this.sync()
  }

  #certify(name: string, hosts: ReadonlyArray<string>): KeyPair {
    const seed = createHash("sha256").update(this.#seed).update(name).digest()
    return certifyFromSeed({ name, hosts }, seed, this.#authority)
  }

  async #writeSecret(namespace: string, name: string, { cert, key }: KeyPair, more: object = {}): Promise<void> {
    const texts = Object.entries({ "tls.crt": cert, "tls.key": key, "ca.crt": this.#authority.cert, ...more })
    const data = Object.fromEntries(texts.map(([field, text]) => [field, btoa(text)]))
    const target = { resource: "secrets", namespace }
    const object = { apiVersion: "v1", kind: "Secret", metadata: { name, namespace }, type: "kubernetes.io/tls", data }
    const exists = this.#cluster.committed("secrets").has(`${namespace}/${name}`)
    const request = exists ? { verb: "patch", name, patch: { data } } : { verb: "create", object }
    await sendOwn(this.#cluster, { ...target, ...request })
  }

  async #issue(certificate: ApiObject): Promise<void> {
    const { generation, name, namespace = "", uid } = certificate.metadata
    const [secretName] = textsAt(certificate, "spec.secretName")
    if (secretName === undefined || this.#issued.has(`${uid} ${generation}`)) return
    this.#issued.add(`${uid} ${generation}`)
    const hosts = [...textsAt(certificate, "spec.dnsNames"), ...textsAt(certificate, "spec.ipAddresses")]
    const isAuthority = fieldOf(certificate, "spec.isCA") === true
    await this.#writeSecret(namespace, secretName, isAuthority ? this.#authority : this.#certify(name, hosts))
    const conditions = [{ type: "Ready", status: "True", reason: "Ready", observedGeneration: generation }]
    const target = { resource: certificates, subresource: "status", namespace, name }
    await sendOwn(this.#cluster, { verb: "patch", ...target, patch: { status: { conditions } } })
  }

  /** Undefined if nothing would inject a bundle for this client. */
  #bundleFor({ metadata: { annotations = {} } }: ApiObject, client: unknown): unknown {
    const secret = this.#cluster.committed("secrets").get(annotations["cert-manager.io/inject-ca-from-secret"] ?? "")
    if (secret !== undefined) return (fieldOf(secret, "data") as Record<string, string> | undefined)?.["ca.crt"]
    const service = fieldOf(client, "service") as WebhookService | undefined
    const isSupplied = this.#hasSupplied && service && this.#shipped.webhookPorts.has(serviceHost(service))
    const isIssued = this.#cluster.committed(certificates).has(annotations["cert-manager.io/inject-ca-from"] ?? "")
    return isIssued || isSupplied ? btoa(this.#authority.cert) : undefined
  }

  async #inject(resource: string, object: ApiObject): Promise<void> {
    const patch = clientsOf(object).flatMap(({ field, value: client }) => {
      const value = this.#bundleFor(object, client)
      if (value === undefined || value === fieldOf(client, "caBundle")) return []
      return [{ op: "add", path: `/${field.replace(/\]?\.|\[/g, "/")}/caBundle`, value }]
    })
    if (patch.length === 0) return
    await sendOwn(this.#cluster, {
      verb: "patch",
      type: "json",
      resource,
      namespace: "",
      name: object.metadata.name,
      patch
    })
  }
}
