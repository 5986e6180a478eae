/**
 * How kubectl, Helm, Argo CD and Flux deploy an object: one row for each tool. docs/reference/gitops.md summarizes it.
 * The paths of Argo CD's sources are below gitops-engine/pkg/ in its repository. All sources are those of August 2026.
 */
import { argoHealth, type HealthCheck, helmHookHealth, helmWaitHealth, kstatusHealth } from "#harness/objects/health.ts"
import {
  type Annotated,
  annotationsOf,
  preexistingKey,
  releaseKey,
  settingsKey,
  settingsOf,
  type ToolName,
  type ToolSettings,
  wordsOf
} from "#harness/objects/marks.ts"

export interface Hook {
  readonly tool: "Helm" | "Argo CD"
  /** As the tool names them: "pre-install", "PostSync". */
  readonly events: ReadonlyArray<string>
  readonly isDeletedBefore: boolean
  readonly isDeletedOnSuccess: boolean
}

export type Method = NonNullable<ToolSettings["method"]> | "client-side" | "recreate"

/**
 * When a tool deletes an object that the new version lacks: before it applies the object's wave, between its apply and
 * its wait, once all waves are healthy, or after the last hook.
 */
export type PruneTime = "before-wave" | "after-apply" | "after-waves" | "at-end"

interface Tool {
  /** Undefined for an ordinary object. */
  readonly hookOf: (object: Annotated) => Hook | undefined
  /** The lower waves of a phase come first. */
  readonly waveOf: (object: Annotated) => number
  /** True if the tool never applies the object. */
  readonly skips: (object: Annotated) => boolean
  readonly methodOf: (object: Annotated) => Method
  /** True if the tool deletes and creates the object when a change of it is refused. */
  readonly forces: (object: Annotated) => boolean
  /** True if the object stays after its manifest is removed. `isReleaseGone` if its whole release was removed. */
  readonly keeps: (object: Annotated, isReleaseGone: boolean) => boolean
  readonly pruneTimeOf: (object: Annotated) => PruneTime
  readonly healthCheckOf: (object: Annotated) => HealthCheck
  /** True if an unknown field is dropped instead of refused. A server-side apply refuses it in any case. */
  readonly dropsUnknownFields: (object: Annotated) => boolean
  /** True if the tool refuses a namespaced object that names no namespace. */
  readonly needsNamespace: boolean
  /** The manager of its server-side applies. */
  readonly fieldManager: string
}

const helmHook = "helm.sh/hook"
const argoHook = "argocd.argoproj.io/hook"
const argoWave = "argocd.argoproj.io/sync-wave"
export const syncOptionsKey = "argocd.argoproj.io/sync-options"

/** The annotations with which each apply deletes the object and creates it again. */
export const recreation: Readonly<Record<string, string>> = { [syncOptionsKey]: "Force=true,Replace=true" }

const integerAt = (object: Annotated, key: string): number | undefined => {
  const [text = ""] = wordsOf(object, key)
  return /^[-+]?\d+$/.test(text) ? Number(text) : undefined
}

/** Both tools delete a hook before its next run, unless it names another policy. */
const deletionOf = (object: Annotated, hookKeys: ReadonlyArray<string>): Omit<Hook, "events" | "tool"> => {
  const policies = hookKeys
    .flatMap((key) => wordsOf(object, `${key}-delete-policy`))
    .map((policy) => policy.replaceAll("-", "").toLowerCase())
  const hasNewName = "generateName" in object.metadata
  return {
    isDeletedBefore: policies.length === 0 || policies.includes("beforehookcreation") || hasNewName,
    isDeletedOnSuccess: policies.includes("hooksucceeded")
  }
}

/** Helm 2's crd-install marks an ordinary definition. */
const isHelmHook = (object: Annotated): boolean => wordsOf(object, helmHook).some((event) => event !== "crd-install")

const hasKeepPolicy = (object: Annotated): boolean => annotationsOf(object)["helm.sh/resource-policy"] === "keep"

const isKeptByRelease = (object: Annotated, isReleaseGone: boolean): boolean => {
  const settings = settingsOf(object)
  return (isReleaseGone ? settings?.outlivesRelease : settings?.isNeverPruned) === true
}

/** Helm deploys the releases of a helmfile, and Flux's HelmReleases. It reads no annotation of another tool. */
const helm: Tool = {
  // pkg/action/hooks.go, execHook.
  hookOf: (object) =>
    isHelmHook(object)
      ? { tool: "Helm", events: wordsOf(object, helmHook), ...deletionOf(object, [helmHook]) }
      : undefined,
  waveOf: (object) => (isHelmHook(object) ? (integerAt(object, `${helmHook}-weight`) ?? 0) : 0),
  skips: () => false,
  // pkg/kube/client.go, Update; helm-controller, internal/action/install.go and upgrade.go.
  methodOf: (object) => settingsOf(object)?.method ?? "client-side",
  forces: () => false,
  // pkg/kube/client.go, Update; pkg/action/resource_policy.go.
  keeps: hasKeepPolicy,
  pruneTimeOf: () => "after-apply",
  healthCheckOf: (object) => (isHelmHook(object) ? helmHookHealth : helmWaitHealth),
  // pkg/kube/client.go: a create and a client-side patch ask for no field validation.
  dropsUnknownFields: () => true,
  needsNamespace: false,
  fieldManager: "helm"
}

const argoPhases: ReadonlySet<string> = new Set([
  "PreSync",
  "Sync",
  "PostSync",
  "SyncFail",
  "PreDelete",
  "PostDelete",
  "Skip"
])

/** sync/hook/helm/type.go. Argo CD cannot tell an installation from an upgrade, so every sync runs both kinds. */
const phasesOfHelmEvents: ReadonlyMap<string, string> = new Map([
  ["pre-install", "PreSync"],
  ["pre-upgrade", "PreSync"],
  ["post-install", "PostSync"],
  ["post-upgrade", "PostSync"]
])

const hasSyncOption = (object: Annotated, option: string): boolean => wordsOf(object, syncOptionsKey).includes(option)

const argo: Tool = {
  // sync/hook/hook.go, Types: Helm's annotation counts only without Argo CD's own. sync/hook/delete_policy.go.
  hookOf: (object) => {
    if (annotationsOf(object)[argoHook] === undefined && !isHelmHook(object)) return undefined
    const own = wordsOf(object, argoHook).filter((phase) => argoPhases.has(phase))
    const mapped = wordsOf(object, helmHook).flatMap((event) => phasesOfHelmEvents.get(event) ?? [])
    return { tool: "Argo CD", events: own.length > 0 ? own : mapped, ...deletionOf(object, [argoHook, helmHook]) }
  },
  // sync/syncwaves/waves.go.
  waveOf: (object) => integerAt(object, argoWave) ?? integerAt(object, `${helmHook}-weight`) ?? 0,
  // The phase Skip makes it a hook that never runs.
  skips: () => false,
  // sync/sync_context.go, applyObject and shouldUseServerSideApply.
  methodOf: (object) => {
    const ofRelease = settingsOf(object)?.method
    if (ofRelease === "replace" || hasSyncOption(object, "Replace=true")) {
      return hasSyncOption(object, "Force=true") ? "recreate" : "replace"
    }
    if (hasSyncOption(object, "ServerSideApply=false")) return "client-side"
    return hasSyncOption(object, "ServerSideApply=true") ? "server-side" : (ofRelease ?? "client-side")
  },
  forces: (object) => hasSyncOption(object, "Force=true"),
  // sync/sync_context.go, pruneObject; Argo CD's controller/appcontroller.go, shouldBeDeleted.
  keeps: (object, isReleaseGone) => {
    if (isKeptByRelease(object, isReleaseGone) || (isReleaseGone && hasKeepPolicy(object))) return true
    const option = isReleaseGone ? "Delete" : "Prune"
    return hasSyncOption(object, `${option}=false`) || hasSyncOption(object, `${option}=confirm`)
  },
  // sync/sync_context.go, getSyncTasks and runTasks.
  pruneTimeOf: (object) =>
    settingsOf(object)?.prunesLast === true || hasSyncOption(object, "PruneLast=true") ? "after-waves" : "before-wave",
  healthCheckOf: () => argoHealth,
  // sync/sync_context.go, processCreateTasks.
  dropsUnknownFields: (object) =>
    settingsOf(object)?.skipsValidation === true || hasSyncOption(object, "Validate=false"),
  needsNamespace: false,
  fieldManager: "argocd-controller"
}

/** Flux reads each of its switches from an annotation or a label, in any case. Source: fluxcd/pkg, ssa/utils. */
const hasFluxSwitch = (object: Annotated, name: string, value: string): boolean => {
  const key = `kustomize.toolkit.fluxcd.io/${name}`
  const { labels } = object.metadata as { readonly labels?: Readonly<Record<string, unknown>> }
  return [annotationsOf(object)[key], labels?.[key]].some((given) => String(given).toLowerCase() === value)
}

/** A Kustomization. Source: kustomize-controller, internal/controller/kustomization_controller.go. */
const flux: Tool = {
  hookOf: () => undefined,
  waveOf: () => 0,
  // apply: ExclusionSelector, IfNotPresentSelector and ForceSelector.
  skips: (object) => hasFluxSwitch(object, "reconcile", "disabled") || hasFluxSwitch(object, "ssa", "ignore"),
  methodOf: (object) => (hasFluxSwitch(object, "ssa", "ifnotpresent") ? "if-absent" : "server-side"),
  forces: (object) => settingsOf(object)?.forces === true || hasFluxSwitch(object, "force", "enabled"),
  // prune, deleteObjects and finalizerShouldDeleteResources.
  keeps: (object, isReleaseGone) =>
    isKeptByRelease(object, isReleaseGone) || hasFluxSwitch(object, "prune", "disabled"),
  // reconcile: apply, prune, checkHealth.
  pruneTimeOf: () => "after-apply",
  healthCheckOf: () => kstatusHealth,
  dropsUnknownFields: () => false,
  // fluxcd/pkg, ssa/errors/errors.go.
  needsNamespace: true,
  fieldManager: "kustomize-controller"
}

/**
 * Manifests of no release. kubectl itself reads no annotation, but such manifests are often what another tool is given
 * or has rendered. So each annotation has the meaning that its own tool gives it, and Helm's hook wins over Argo CD's.
 */
const kubectl: Tool = {
  hookOf: (object) => helm.hookOf(object) ?? argo.hookOf(object),
  waveOf: (object) => {
    const weight = isHelmHook(object) ? integerAt(object, `${helmHook}-weight`) : undefined
    return weight ?? integerAt(object, argoWave) ?? 0
  },
  skips: () => false,
  // kubectl, pkg/cmd/apply/patcher.go.
  methodOf: (object) => (flux.methodOf(object) === "if-absent" ? "if-absent" : argo.methodOf(object)),
  forces: (object) => argo.forces(object) || flux.forces(object),
  keeps: (object) => [helm, argo, flux].some((tool) => tool.keeps(object, false)),
  pruneTimeOf: (object) => (argo.pruneTimeOf(object) === "after-waves" ? "after-waves" : "at-end"),
  healthCheckOf: (object) => (isHelmHook(object) ? helmHookHealth : argoHealth),
  dropsUnknownFields: argo.dropsUnknownFields,
  needsNamespace: false,
  fieldManager: "kubectl"
}

const tools: ReadonlyMap<ToolName | undefined, Tool> = new Map([
  ["Helm", helm],
  ["Argo CD", argo],
  ["Flux", flux]
])

export const toolOf = (object: Annotated): Tool => tools.get(settingsOf(object)?.tool) ?? kubectl

export const hookOf = (object: Annotated): Hook | undefined => toolOf(object).hookOf(object)

export const isHook = (object: Annotated): boolean => hookOf(object) !== undefined

export const waveOf = (object: Annotated): number => toolOf(object).waveOf(object)

export const methodOf = (object: Annotated): Method => toolOf(object).methodOf(object)

const deploying = /^(?:(?:pre|post)-(?:install|upgrade)|(?:Pre|Post)?Sync)$/

/** False for the hooks of tests, deletions, rollbacks and failures, and for what the tool skips. */
export const isDeployed = (object: Annotated): boolean =>
  !toolOf(object).skips(object) && (hookOf(object)?.events.some((event) => deploying.test(event)) ?? true)

/** The annotations that give another object the same place in the order. */
export const orderAnnotationsOf = (object: Annotated): Readonly<Record<string, string>> => {
  const isOrder = (key: string): boolean =>
    [helmHook, argoHook, argoWave, preexistingKey, releaseKey, settingsKey].some((start) => key.startsWith(start))
  return Object.fromEntries(
    Object.entries(annotationsOf(object)).flatMap(([key, value]) => (isOrder(key) ? [[key, String(value)]] : []))
  )
}
