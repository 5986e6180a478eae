/**
 * controller/revisions: the ControllerRevisions of a StatefulSet or a DaemonSet, one for each of its templates.
 * Source: pkg/controller/history/controller_history.go, daemon/update.go constructHistory, v1.36.
 * Deviates: The hash of a revision is computed over JSON, so its name differs from that in a real cluster. No property
 * sees this, because the hash is a generated name, which a property can only compare with another.
 * Deviates: A StatefulSet takes the data of a revision for a whole template. Kubernetes applies it as a patch, and so
 * also reuses a latest revision that has only a part of the template. (row partial-revision)
 */
import { Effect, Result } from "effect"
import type { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import { controllerOf, isSelected, ownerReference } from "#impl/controller/references.ts"
import type { MayNotAdopt, Sync } from "#impl/controller/sync.ts"
import type { Informers } from "#impl/informer.ts"
import type { Objects } from "#model/kinds.ts"
import { byRevision, type ControllerRevision, exactRevision } from "#model/objects/controller-revision.ts"
import { equal } from "#model/objects/equality.ts"
import { integerValue } from "#model/objects/large-integers.ts"
import type { PodTemplate } from "#model/objects/pod.ts"
import { defaultTemplate } from "#model/objects/pod/template.ts"
import { millisOf } from "#model/objects/time.ts"

type Owner = "statefulsets" | "daemonsets"
type View = Informers["Service"]
const resource = "controllerrevisions"
const namePrefix_max = 223 // ControllerRevisionName

/** The pod label that names a StatefulSet's revision, or the hash of a DaemonSet's. */
export const revisionLabel = "controller-revision-hash"

export const templateIn = ({ data }: ControllerRevision): PodTemplate | undefined => {
  const template = (data as { spec?: { template?: Partial<PodTemplate> } } | undefined)?.spec?.template
  return template?.spec === undefined ? undefined : { metadata: template.metadata ?? {}, spec: template.spec }
}

/** Go encodes a revision's data with sorted keys, and `kubectl rollout undo` compares those bytes. */
const withSortedKeys = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.map(withSortedKeys)
  if (typeof value !== "object" || value === null) return value
  return Object.fromEntries(Object.keys(value).sort().map((key) => [key, withSortedKeys(Reflect.get(value, key))]))
}

const byAgeThenName = ({ metadata: a }: ControllerRevision, { metadata: b }: ControllerRevision): number =>
  millisOf(a.creationTimestamp) - millisOf(b.creationTimestamp) || (a.name < b.name ? -1 : 1)

export class Revisions<R extends Owner> {
  /** In ascending order. */
  all: ReadonlyArray<ControllerRevision>
  /** The owner's revisions that it no longer selects. Only a DaemonSet releases them. */
  readonly #unselected: ReadonlyArray<ControllerRevision>
  readonly #sync: Sync<R>
  readonly #client: Client["Service"]
  readonly #owner: Objects[Owner]

  constructor(sync: Sync<R>, view: View, client: Client["Service"]) {
    this.#sync = sync
    this.#client = client
    this.#owner = sync.object
    const { metadata: { namespace, uid }, spec: { selector } } = this.#owner
    const inNamespace = view.of(resource).index("namespace", ({ metadata }) => [metadata.namespace])(namespace)
    this.#unselected = sync.resource === "statefulsets" ? []
      : inNamespace.filter((one) => controllerOf(one)?.uid === uid && !isSelected(selector, one))
    this.all = inNamespace
      .filter((one) => (controllerOf(one)?.uid ?? uid) === uid && isSelected(selector, one))
      .sort((a, b) => byRevision(a, b) || byAgeThenName(a, b))
  }

  /** The newest revision of the owner's template. */
  get matching(): ControllerRevision | undefined {
    return this.all.findLast((one) => this.matches(one)) ?? this.#latestWithDefaults
  }
  /** Source: statefulset/stateful_set_control.go setMatchesLatestExistingRevision, v1.36. */
  get #latestWithDefaults(): ControllerRevision | undefined {
    const latest = this.all.at(-1)
    const template = latest && templateIn(latest)
    if (this.#sync.resource !== "statefulsets" || template === undefined) return undefined
    // The API server does not validate the data of a revision.
    const defaulted = Result.try(() => defaultTemplate(template))
    return Result.isSuccess(defaulted) && equal(defaulted.success, this.#owner.spec.template) ? latest : undefined
  }
  matches(revision: ControllerRevision): boolean {
    return equal(templateIn(revision), this.#owner.spec.template)
  }
  /** After the largest int64 the number is negative, as in Go, and the API server refuses it. */
  get #next(): number {
    const latest = this.all.at(-1)
    return integerValue(BigInt.asIntN(64, BigInt(latest === undefined ? 0 : exactRevision(latest)) + 1n)) as number
  }

  /** Call it before the sync records its plan. */
  get adoptOrphans(): Effect.Effect<void, ApiError | MayNotAdopt> {
    const orphans = this.all.filter((one) => controllerOf(one) === undefined)
    const isClaimed = orphans.length + this.#unselected.length === 0
    if (isClaimed || this.#owner.metadata.deletionTimestamp !== undefined) return Effect.void
    this.#sync.begin()
    return Effect.map(this.#sync.claim(this.#unselected, orphans, resource), (adopted) => {
      this.all = this.all.map((one) =>
        adopted.find(({ metadata }) => metadata.uid === one.metadata.uid) as ControllerRevision | undefined ?? one)
    })
  }

  /** Gives the revision the highest number, as a rollback requires. */
  promote(revision: ControllerRevision): Effect.Effect<ControllerRevision, ApiError> {
    // A stale cache can give two templates one number. Only a DaemonSet then raises that of its own (constructHistory).
    const isTied = this.#sync.resource === "daemonsets"
      && this.all.some((other) => byRevision(other, revision) === 0 && !this.matches(other))
    if (revision === this.all.at(-1) && !isTied) return Effect.succeed(revision)
    this.#sync.acts()
    return this.#sync.write({ verb: "update", resource, uid: revision.metadata.uid },
      this.#client.update(resource, { ...revision, revision: this.#next }))
  }

  /** Creates the template's revision. If the name is taken, returns that object, which may have another template. */
  create(hashLabel: string, hash: string): Effect.Effect<ControllerRevision, ApiError> {
    const { metadata: { annotations, name: ownerName, namespace }, spec: { template } } = this.#owner
    const name = `${ownerName.slice(0, namePrefix_max)}-${hash}`
    this.#sync.acts()
    return Effect.catchTag(this.#sync.write({ verb: "create", resource }, this.#client.create(resource, {
      apiVersion: "apps/v1", kind: "ControllerRevision", revision: this.#next,
      metadata: { name, namespace, labels: { ...template.metadata.labels, [hashLabel]: hash },
        ownerReferences: [ownerReference(this.#sync.resource, this.#owner)],
        ...(annotations === undefined ? {} : { annotations }) },
      data: withSortedKeys({ spec: { template: { $patch: "replace", ...template } } }) as never
    })), "AlreadyExists", () => this.#client.get(resource, namespace, name))
  }

  delete(revisions: ReadonlyArray<ControllerRevision>): Effect.Effect<void, ApiError> {
    return Effect.forEach(revisions, (one) => this.#sync.remove(resource, one), { discard: true })
  }
}
