// A controller that keeps the content of each Website in one ConfigMap, and reports that in the Website's status.
import { controllerReference, defineController, type OpenObject } from "plimsoll/controller"

export interface Website extends OpenObject {
  readonly spec: { readonly content: string }
  readonly status?: { readonly observedGeneration: number }
}

export const websites = "websites.example.com"

const definition = {
  apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", metadata: { name: websites },
  spec: {
    group: "example.com", scope: "Namespaced", names: { kind: "Website", plural: "websites" },
    versions: [{
      name: "v1", served: true, storage: true, subresources: { status: {} },
      schema: { openAPIV3Schema: { type: "object", properties: {
        spec: { type: "object", required: ["content"], properties: { content: { type: "string" } } },
        status: { type: "object", properties: { observedGeneration: { type: "integer" } } }
      } } }
    }]
  }
}

/**
 * `generatesNames` plants a bug. While the cache lacks the new ConfigMap, the controller creates it again. The API
 * server rejects that only if the name is the same.
 */
export const websiteController = ({ generatesNames = false } = {}) => defineController({
  name: "website",
  definitions: [definition],
  for: websites,
  owns: ["configmaps"],
  *reconcile(key, { cache, client }) {
    const site = cache.get<Website>(websites, key)
    if (site === undefined || site.metadata.deletionTimestamp !== undefined) return
    const { generation, name, namespace, uid } = site.metadata
    const [data, labels] = [{ "index.html": site.spec.content }, { "example.com/website": uid }]
    const [page] = cache.list("configmaps", { namespace, labels })
    if (page === undefined) {
      const naming = generatesNames ? { generateName: `${name}-` } : { name: `${name}-${uid}` }
      const metadata = { ...naming, namespace, labels, ownerReferences: [controllerReference(site)] }
      yield* client.create("configmaps", { metadata, data })
    } else if (page.data?.["index.html"] !== site.spec.content) {
      yield* client.update("configmaps", { ...page, data })
    }
    if (site.status?.observedGeneration !== generation) {
      yield* client.updateStatus(websites, { ...site, status: { observedGeneration: generation } })
    }
  }
})
