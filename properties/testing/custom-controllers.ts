/** A custom resource, steps on it, and a controller that uses much of the cluster, for tests of plimsoll/controller. */
import * as fc from "fast-check"
import {
  ApiError, type Client, controllerReference, defineController, type OpenObject, type Requests, type Step
} from "#harness/library/controller.ts"

export const apps = "apps.example.com"
export interface App extends OpenObject {
  readonly spec: { readonly size: number }
  readonly status?: { readonly ready: number }
}

export const definition = {
  apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", metadata: { name: apps },
  spec: { group: "example.com", scope: "Namespaced", names: { kind: "App", plural: "apps" }, versions: [{
    name: "v1", served: true, storage: true, subresources: { status: {} },
    schema: { openAPIV3Schema: { type: "object", properties: {
      spec: { type: "object", properties: { size: { type: "integer", minimum: 0 } } },
      status: { type: "object", properties: { ready: { type: "integer" } } } } } } }] }
}

export const creation = (name: string, size: number): Step =>
  ({ verb: "create", resource: apps, object: { metadata: { name }, spec: { size } } })
const [name, size] = [fc.constantFrom("a", "b"), fc.nat(3)]
export const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 2, arbitrary: fc.tuple(name, size).map((given) => creation(...given)) },
  fc.record({ verb: fc.constant("patch" as const), resource: fc.constant(apps), name,
    patch: fc.record({ spec: fc.record({ size }) }) }),
  fc.record({ verb: fc.constant("delete" as const), resource: fc.constant(apps), name,
    propagationPolicy: fc.constantFrom("Background", "Foreground", "Orphan") }))

function* tolerating(reason: string, request: Requests<unknown>): Requests {
  try {
    yield* request
  } catch (error) {
    if (!(error instanceof ApiError) || error.reason !== reason) throw error
  }
}

function* applyChildren(client: Client, app: App): Requests {
  const { metadata: { name: own, namespace }, spec: { size: replicas } } = app
  const metadata = (suffix: string) =>
    ({ name: `${own}-${suffix}`, namespace, ownerReferences: [controllerReference(app)] })
  const containers = [{ name: "main", image: "example.com/app:1" }]
  const set = (labels: object) =>
    ({ replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } })
  const apply = (resource: string, apiVersion: string, kind: string, spec: object) => client.patch(resource,
    metadata(resource), { apiVersion, kind, metadata: metadata(resource), spec }, "apply")
  yield* apply("deployments", "apps/v1", "Deployment", set({ web: own }))
  yield* apply("services", "v1", "Service", { selector: { web: own }, ports: [{ port: 80 }] })
  yield* apply("statefulsets", "apps/v1", "StatefulSet", { ...set({ db: own }), serviceName: own })
  yield* tolerating("AlreadyExists", client.create("persistentvolumeclaims", { metadata: metadata("data"),
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } }))
  yield* tolerating("AlreadyExists", client.create("pods", { metadata: metadata("pod"), spec: { containers } }))
}

const finalizer = "example.com/clean-up"

/** It has a finalizer, several workers and a period, and a request that fails for as long as the size is 3. */
export const operator = defineController({
  name: "app", definitions: [definition], for: apps, owns: ["deployments", "statefulsets", "pods"], workers: 3,
  *reconcile(key, { cache, client }) {
    const cached = cache.get<App>(apps, key)
    if (cached === undefined) return {}
    const { deletionTimestamp, finalizers = [] } = cached.metadata
    const withFinalizers = (all: ReadonlyArray<string>) =>
      client.update(apps, { ...cached, metadata: { ...cached.metadata, finalizers: all } })
    if (deletionTimestamp !== undefined) {
      yield* tolerating("NotFound", client.delete("pods", { ...key, name: `${key.name}-pod` }))
      if (finalizers.includes(finalizer)) yield* withFinalizers(finalizers.filter((one) => one !== finalizer))
      return {}
    }
    const app = finalizers.includes(finalizer) ? cached : yield* withFinalizers([...finalizers, finalizer])
    yield* applyChildren(client, app)
    const ready = cache.get("deployments", { ...key, name: `${key.name}-deployments` })?.status.readyReplicas ?? 0
    if (app.status?.ready !== ready) yield* client.patchStatus(apps, key, { status: { ready } })
    if (app.spec.size === 3) yield* client.create("configmaps", { metadata: { ...key, name: "Not Valid" } })
    return { requeueAfter_ms: 30_000 }
  }
})
