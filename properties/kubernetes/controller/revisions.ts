/** The revisions of StatefulSets and DaemonSets. Source: truncateHistory, cleanupHistory, constructHistory, v1.36. */
import { Result } from "effect"
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf, isSelected } from "#model/controller.ts"
import { kinds } from "#model/kinds.ts"
import { byRevision, type ControllerRevision } from "#model/objects/controller-revision.ts"
import { equal } from "#model/objects/equality.ts"
import type { PodTemplate } from "#model/objects/pod.ts"
import { defaultTemplate } from "#model/objects/pod/template.ts"
import { millisOf } from "#model/objects/time.ts"
import type { ObservedObjects } from "#model/observed.ts"
import { writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import { namespaceTerminating } from "#properties/kubernetes/controller/dependents.ts"
import { nameTaken } from "#properties/framework/exemptions.ts"
import type { History } from "#properties/framework/history.ts"
import type { PossibleViews } from "#properties/framework/history/possible-views.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { eventually, type Property } from "#properties/framework/property.ts"

const label = "controller-revision-hash"

/** The value of the controller-revision-hash label on the revision's pods. */
export const hashOf = ({ metadata }: ControllerRevision): string => metadata.labels?.[label] ?? metadata.name

export const newestFirst = (a: ControllerRevision, b: ControllerRevision): number => byRevision(b, a)

type TemplatePatch = Partial<PodTemplate>

export const patchOf = ({ data }: ControllerRevision): TemplatePatch =>
  (data as { readonly spec?: { readonly template?: TemplatePatch } } | undefined)?.spec?.template ?? {}

export const hasTemplate = (revision: ControllerRevision, { metadata, spec }: PodTemplate): boolean => {
  const patch = patchOf(revision)
  return equal(patch.metadata, metadata) && equal(patch.spec, spec)
}

const isPartOf = (part: unknown, whole: unknown): boolean => {
  if (typeof part !== "object" || part === null || typeof whole !== "object" || whole === null) return part === whole
  if (Array.isArray(part)) return part.every((item) => Object.values(whole).some((other) => isPartOf(item, other)))
  return Object.entries(part).every(([key, value]) => isPartOf(value, (whole as Record<string, unknown>)[key]))
}

/** The data of a revision is not validated, so it may be no template. */
const hasTemplateWithDefaults = (revision: ControllerRevision, template: PodTemplate): boolean => {
  const defaulted = Result.try(() => defaultTemplate(patchOf(revision) as PodTemplate))
  return Result.isSuccess(defaulted) && equal(defaulted.success, template)
}

/**
 * A StatefulSet also uses a revision that leaves its template unchanged when it is applied as a patch.
 * Source: statefulset/stateful_set_control.go setMatchesLatestExistingRevision, v1.36.
 * Deviates: To decide whether a revision that a user wrote has a StatefulSet's template, the properties merge every
 * list, and apply defaults only to a whole template.
 */
const standsFor = (revision: ControllerRevision, owner: ObservedObjects["statefulsets" | "daemonsets"]): boolean =>
  hasTemplate(revision, owner.spec.template)
  || (owner.kind === "StatefulSet"
    && (isPartOf(patchOf(revision), owner.spec.template) || hasTemplateWithDefaults(revision, owner.spec.template)))

/**
 * The revisions with the owner's template that it can ever have used, including deleted ones. If the name of a new
 * revision is taken by an equal one, the controller uses that, regardless of its owner.
 */
export const revisionsWithTemplate = (
  { now: { controllerrevisions } }: History, owner: ObservedObjects["statefulsets" | "daemonsets"]
): ReadonlyArray<ControllerRevision> => [...controllerrevisions.changedBy("namespace", owner.metadata.namespace, 0)]
  .flatMap((uid) => controllerrevisions.known(uid) ?? [])
  .filter(({ metadata }) => controllerOf({ metadata })?.uid === owner.metadata.uid
    || metadata.name.startsWith(`${owner.metadata.name}-`))
  .filter((revision) => standsFor(revision, owner))

const isNewer = (a: ControllerRevision, b: ControllerRevision): boolean =>
  (byRevision(a, b) || millisOf(a.metadata.creationTimestamp) - millisOf(b.metadata.creationTimestamp)) > 0

/**
 * Of the revisions with its template, a StatefulSet's controller rolls out the newest. It may delete a pod for that
 * revision before its status names it. True if some view makes it choose another revision than the named one.
 * Source: statefulset/stateful_set_control.go getStatefulSetRevisions, v1.36.
 */
export const hasRivalRevision = (
  history: History, views: PossibleViews, set: ObservedObjects["statefulsets"], name: string | undefined
): boolean => {
  const { metadata: { namespace, uid }, spec: { selector, template } } = set
  const isPreferredTo = (rival: ControllerRevision): boolean =>
    views.versions("controllerrevisions", `${namespace}/${name}`).every((named) =>
      named !== undefined && controllerOf(named)?.uid === uid && isSelected(selector, named)
      && hasTemplate(named, template) && isNewer(named, rival))
  return revisionsWithTemplate(history, set)
    .filter((revision) => revision.metadata.name !== name && hasTemplate(revision, template))
    .flatMap((revision) => views.versionsByUid("controllerrevisions", revision.metadata.uid))
    .some((rival) => rival !== undefined && !isPreferredTo(rival))
}

/**
 * The revision whose hash a DaemonSet gives its pods: the newest of its own that has its template. If it has none, and
 * a revision that it cannot adopt has the new one's name and template, the controller uses that and creates none.
 * Source: daemon/update.go constructHistory, snapshot, v1.36.
 * Deviates: The properties take any hash in the name of such a revision for that of the DaemonSet's template.
 */
export const currentRevisionOf = (
  { controllerrevisions }: Pick<Stored, "controllerrevisions">, set: ObservedObjects["daemonsets"]
): ControllerRevision | undefined => {
  const { metadata: { name, namespace, uid }, spec: { selector, template } } = set
  const own = controllerrevisions.by("owner", uid).filter((revision) => hasTemplate(revision, template))
  if (own.length > 0) return own.toSorted(newestFirst)[0]
  const isAdoptable = (revision: ControllerRevision): boolean =>
    controllerOf(revision) === undefined && !hasDeletionTimestamp(revision) && isSelected(selector, revision)
  return controllerrevisions.by("namespace", namespace).find((revision) =>
    revision.metadata.name === `${name}-${hashOf(revision)}` && hasTemplate(revision, template)
    && !isAdoptable(revision))
}

/** The other properties compare pods with the newest revision. A recorded cluster may store it with other defaults. */
export const revisionMatchesTemplate = (component: string, of: "statefulsets" | "daemonsets"): Property => eventually({
  id: `${component}.newest-revision-matches-template`,
  says: `at quiescence the revision that a ${kinds[of].kind} rolls out has its current template`,
  each: of as "statefulsets", needs: ["controllerrevisions", writersAndFaults], optional: ["pods"],
  while: (set) => !hasDeletionTimestamp(set), unless: [namespaceTerminating],
  check: (set, { now }) => {
    const { metadata: { namespace, uid }, status: { updateRevision } } = set
    const current = of === "daemonsets" ? currentRevisionOf(now, now.daemonsets.get(uid)!) : undefined
    // The controller does not renumber a revision that it does not own.
    if (current !== undefined && controllerOf(current)?.uid !== uid) return nameTaken
    const newest = updateRevision !== undefined ? now.controllerrevisions.named(`${namespace}/${updateRevision}`)
      : now.controllerrevisions.by("owner", uid).toSorted(newestFirst)[0]
    if (newest !== undefined) {
      return standsFor(newest, set) || `rolls out ${newest.metadata.name}, which has another template`
    }
    return "has no ControllerRevision for its template"
  }
})

export const unusedRevisions = (
  now: Stored, { metadata: { uid }, status }: ObservedObjects["statefulsets"]
): ReadonlyArray<ControllerRevision> => {
  const used = new Set([status.currentRevision,
    ...now.pods.by("owner", uid).map((pod) => pod.metadata.labels?.[label])])
  const revisions = now.controllerrevisions.by("owner", uid).toSorted(newestFirst)
  // Revisions are numbered from a cache, so two can have the highest number.
  const target = status.updateRevision ?? revisions[0]?.metadata.name
  return revisions.filter(({ metadata }) => metadata.name !== target)
    .filter(({ metadata }) => !used.has(metadata.labels?.[label] ?? metadata.name))
}

export const historyLimited = (component: string, of: "statefulsets" | "daemonsets"): Property => eventually({
  id: `${component}.history-limited`,
  says: `at quiescence a ${kinds[of].kind} has at most revisionHistoryLimit revisions that are not in use`,
  each: of as "statefulsets", needs: ["pods", "controllerrevisions"],
  while: (set) => !hasDeletionTimestamp(set) && set.spec.revisionHistoryLimit >= 0,
  check: (set, { now }) => {
    const { spec } = set
    const unused = unusedRevisions(now, set)
    return unused.length <= spec.revisionHistoryLimit
      || `has ${unused.length} unused revisions, expected at most ${spec.revisionHistoryLimit}`
  }
})
