/** Turns an Application's sync policy into the settings of each of its objects. Source: Argo CD, controller/sync.go. */
import { isRecord } from "#model/objects/record.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"
import type { ToolSettings } from "#harness/objects/marks.ts"
import { subjectOf } from "#harness/run/script/awaiting.ts"
import { autoscalerOf, templateOf } from "#harness/manifests/application/objects.ts"
import { type Context, deployedWith, listAt, type Manifests, textAt } from "#harness/manifests/gitops/release.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"

export const syncOptionsOf = (application: ManifestObject): ReadonlyArray<string> =>
  listAt(application, "spec.syncPolicy.syncOptions").map(String)

const isIgnoring = (rule: unknown, { apiVersion, kind, metadata }: ManifestObject): boolean => {
  const group = apiVersion.includes("/") ? apiVersion.split("/")[0] : ""
  const matches = (key: string, value: string | undefined, fallback: string | undefined): boolean =>
    ["*", value].includes(textAt(rule, key) ?? fallback)
  const isNamed = matches("name", metadata.name, "*") && matches("namespace", metadata.namespace, "*")
  return matches("group", group, "") && matches("kind", kind, "") && isNamed
}

/** Of the simulated controllers, only an HPA writes a field that a manifest sets. */
const ignoredPathsOf = (
  rule: unknown,
  object: ManifestObject,
  all: Manifests,
  context: Context
): ReadonlyArray<string> => {
  const isScaled =
    autoscalerOf(
      object,
      all.map((manifest) => manifest.object)
    ) !== undefined
  const ofManagers = listAt(rule, "managedFieldsManagers").includes("kube-controller-manager") && isScaled
  const ofQueries = listAt(rule, "jqPathExpressions").flatMap((query) => {
    if (/^(?:\.\w+)+$/.test(String(query))) return String(query).replaceAll(".", "/")
    const isRead = templateOf(object) !== undefined || /^(?:Service|PersistentVolumeClaim)$/.test(object.kind)
    if (isRead) context.assume(`that a sync leaves ${String(query)} of ${subjectOf(object)} as it is`)
    return []
  })
  return [...listAt(rule, "jsonPointers").map(String), ...ofQueries, ...(ofManagers ? ["/spec/replicas"] : [])]
}

const methodIn = (options: ReadonlyArray<string>): ToolSettings["method"] => {
  if (options.includes("Replace=true")) return "replace"
  return options.includes("ServerSideApply=true") ? "server-side" : undefined
}

/** Force is an option of an object or of one sync, and means nothing in an Application. A manual sync prunes. */
export const synced = (manifests: Manifests, application: ManifestObject, context: Context): Manifests => {
  const options = syncOptionsOf(application)
  const automated = fieldOf(application, "spec.syncPolicy.automated")
  const isAutomated = isRecord(automated) && automated["enabled"] !== false
  const forbids = (name: string): boolean => options.includes(`${name}=false`) || options.includes(`${name}=confirm`)
  const hasFinalizer = listAt(application, "metadata.finalizers").some((name) =>
    String(name).startsWith("resources-finalizer.argocd.argoproj.io")
  )
  const rules = options.includes("RespectIgnoreDifferences=true") ? listAt(application, "spec.ignoreDifferences") : []
  return deployedWith(manifests, ({ object }) => ({
    tool: "Argo CD",
    method: methodIn(options),
    skipsUnchanged: options.includes("ApplyOutOfSyncOnly=true"),
    skipsValidation: options.includes("Validate=false"),
    prunesLast: options.includes("PruneLast=true"),
    ignoredPaths: rules
      .filter((rule) => isIgnoring(rule, object))
      .flatMap((rule) => ignoredPathsOf(rule, object, manifests, context)),
    isNeverPruned: forbids("Prune") || (isAutomated && automated["prune"] !== true),
    outlivesRelease: forbids("Delete") || !hasFinalizer
  }))
}

/** The Namespace that Argo CD creates with `managedNamespaceMetadata`, unless the Application has its manifest. */
export const managedNamespace = (declaration: Manifest, manifests: Manifests): Manifests => {
  const name = textAt(declaration.object, "spec.destination.namespace")
  const metadata = fieldOf(declaration.object, "spec.syncPolicy.managedNamespaceMetadata")
  const isCreated = syncOptionsOf(declaration.object).includes("CreateNamespace=true")
  if (name === undefined || !isRecord(metadata) || !isCreated) return []
  if (manifests.some(({ object }) => object.kind === "Namespace" && object.metadata.name === name)) return []
  return [{ ...declaration, object: { apiVersion: "v1", kind: "Namespace", metadata: { ...metadata, name } } }]
}
