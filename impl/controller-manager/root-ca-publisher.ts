/**
 * Keeps the ConfigMap kube-root-ca.crt, with the cluster's certificate, in each active namespace.
 * Source: pkg/controller/certificates/rootcacertpublisher/publisher.go, v1.36.
 */
import { Effect } from "effect"
import { controller as make, type Write } from "#impl/controller.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import { equal } from "#model/objects/equality.ts"
import { rootCaConfigMap as name } from "#model/objects/pod/references.ts"

const descriptionKey = "kubernetes.io/description"
const description = {
  [descriptionKey]: "Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints "
    + "such as the internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of "
    + "Kubernetes clusters."
}

export const rootCaPublisher = (certificate: string): Controller =>
  make<"namespaces">("root-ca-certificate-publisher-controller", {
    queue: "root_ca_cert_publisher", of: "namespaces", workers: 1, parts: {},
    also: { configmaps: ({ metadata }) => metadata.name === name ? [metadata.namespace] : [] },
    act: (sync, { object: { metadata: { name: namespace }, status }, view }, { client }) => Effect.gen(function*() {
      if (status.phase !== "Active") return undefined
      const [found, data] = [view.of("configmaps").get(`${namespace}/${name}`), { "ca.crt": certificate }]
      if (found === undefined) {
        const metadata = { name, namespace, annotations: description }
        const writes: ReadonlyArray<Write> =
          [{ verb: "create", resource: "configmaps", object: { apiVersion: "v1", kind: "ConfigMap", metadata, data } }]
        sync.plan(writes, false, false)
        yield* sync.perform(writes)
      } else if (!equal(found.data, data) || !found.metadata.annotations?.[descriptionKey]) {
        const metadata = { ...found.metadata, annotations: { ...found.metadata.annotations, ...description } }
        sync.acts()
        yield* sync.write({ verb: "update", resource: "configmaps", uid: metadata.uid },
          client.update("configmaps", { ...found, metadata, data }))
      }
      return undefined
    })
  })()
