/**
 * The rule for what a run of a snapshot assumes. The release, a list's coverage, the moment and the procedure of an
 * upgrade are each given by a flag, shown by the input, or assumed. If another plausible value of an assumed one can
 * change a claim, the claim is inconclusive, and the reason says what settles it.
 *
 * The procedure has two plausible values, so a forecast plays both and compares the results. The other values cannot be
 * listed. Each is a `Gap`, which leaves open every claim that it can decide.
 */
import { belongsToNode } from "#model/events/snapshot.ts"
import { type ApiObject, isKind, keyOf } from "#model/kinds.ts"
import { isAtLeast, knownReleases } from "#model/kinds/releases.ts"
import { laterFieldsIn } from "#model/objects/fields/gaps.ts"
import type { Node } from "#model/objects/node.ts"
import { isActive } from "#model/objects/pod/phase.ts"
import { claimsOf } from "#model/objects/volume-constants.ts"
import { type ForecastClaim, nodesText as namesText, upgradeClaims } from "#properties/application/forecast/claims.ts"
import type { Harm } from "#properties/application/forecast/harms.ts"
import { platformOf, shownSurgeOf } from "#properties/application/forecast/platforms.ts"
import type { Dependency } from "#properties/application/forecast/workloads.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import type { ClusterState, Found } from "#harness/manifests/snapshot/read.ts"
import type { SnapshotRelease } from "#harness/manifests/snapshot/release.ts"

/** Something that neither a flag nor the input settles, and that can decide a claim. */
export interface Gap {
  readonly about: "budgets" | "volumes" | "pods" | "nodes" | "moment" | "damage" | "release" | "rollouts"
  readonly message: string
  /** The namespaces that it concerns, unless it concerns all. */
  readonly namespaces?: ReadonlyArray<string>
}

/** The claims that each kind of gap can decide. The other kinds can decide every claim. */
const decidedClaims: Readonly<Partial<Record<Gap["about"], ReadonlyArray<string>>>> = {
  budgets: ["app.drain-finishes"],
  volumes: ["app.drain-finishes", "app.pod-scheduled", "app.data-kept", "app.available", "app.recovers"],
  pods: ["app.drain-finishes", "app.pod-scheduled", "app.recovers"],
  nodes: ["app.drain-finishes", "app.pod-scheduled"],
  rollouts: ["app.available", "app.steady", "app.recovers"]
}

export const canDecide = ({ about }: Gap, claim: string): boolean => decidedClaims[about]?.includes(claim) ?? true

/** True if a full snapshot would close the gap. */
export const isOfInput = ({ about }: Gap): boolean => about !== "release" && about !== "rollouts"

export interface UnknownField {
  /** As "Deployment shop/web". */
  readonly subject: string
  readonly field: string
}

/** An API server drops a field whose gate is off. So a stored object with the field shows that the gate is on. */
const gateGaps = (found: ReadonlyArray<Found>, { followed }: SnapshotRelease): ReadonlyArray<Gap> =>
  found
    .filter(({ resource }) => resource === "statefulsets")
    .flatMap(({ object }) =>
      laterFieldsIn(object, followed)
        .filter(({ gate }) => gate === "MaxUnavailableStatefulSet")
        .map(({ field, gate }) => ({
          about: "rollouts",
          message:
            `${nameOf(object)} has ${field}, so its cluster has the gate ${gate} on; ` +
            `--kubernetes ${knownReleases.at(-1)} plays its rollout with that gate, unlike ${followed}`
        }))
    )

/**
 * A field that the simulated release lacks makes the claims inconclusive, except in two cases. The user has chosen that
 * release with a flag, and so accepts its schemas. Or the cluster is older than every known release, so the field was
 * removed since. The report then only names the dropped fields.
 */
export const releaseAssumptions = (
  release: SnapshotRelease,
  found: ReadonlyArray<Found>,
  unknown: ReadonlyArray<UnknownField>
): { readonly gaps: ReadonlyArray<Gap>; readonly notes: ReadonlyArray<string> } => {
  const { doubt, followed: simulated, isStated: isGivenByFlag, named: requested } = release
  const byName = Map.groupBy(unknown, ({ field }) => field.split(".").at(-1)!)
  const dropped = [...byName.values()].map((uses) => {
    const subjects = namesText([...new Set(uses.map(({ subject }) => subject))])
    return `Kubernetes ${simulated} lacks the field ${uses[0]!.field} of ${subjects}`
  })
  const mayDropFields = (isGivenByFlag && requested === simulated) || !isAtLeast(requested, knownReleases[0]!)
  const open = mayDropFields
    ? []
    : dropped.map((text) => `${text}; --kubernetes ${simulated} checks the input without it`)
  const messages = doubt === undefined ? open : [doubt, ...open]
  return {
    gaps: [...messages.map((message): Gap => ({ about: "release", message })), ...gateGaps(found, release)],
    notes: mayDropFields ? dropped.map((text) => `${text}, so it was dropped`) : []
  }
}

/**
 * An input may join outputs that were taken at two moments. An object is disputed if only one of them has it.
 * `resources` are those that can change what a disruption does.
 */
export const momentGaps = ({ disputed }: ClusterState, resources: ReadonlyArray<string>): ReadonlyArray<Gap> => {
  const names = disputed
    .filter(({ resource }) => resources.includes(resource))
    .map(({ name, resource }) => `${resource} ${name}`)
  if (names.length === 0) return []
  const message = `the input shows two moments, and only one has ${namesText(names)}; give the output of one moment`
  return [{ about: "moment", message }]
}

/** A part of the files that was not read may hold any object. */
export const damageGaps = ({ losses }: ClusterState): ReadonlyArray<Gap> =>
  losses.map((message) => ({ about: "damage", message }))

/** `supplied` are the objects that were added to those of the file. */
export const coverageGaps = (
  objects: ReadonlyArray<ApiObject>,
  supplied: ReadonlyArray<ApiObject>,
  covers: ClusterState["covers"],
  takesCovers: boolean
): ReadonlyArray<Gap> => {
  const advice = (text: string): string => (takesCovers ? `; ${text}` : "")
  const pods = objects.filter((object) => isKind(object, "Pod")).filter((pod) => isActive(pod) && !belongsToNode(pod))
  const namespaces = [...new Set(pods.map(({ metadata }) => metadata.namespace))].toSorted()
  const unguarded = namespaces.filter((namespace) => !covers("poddisruptionbudgets", namespace))
  const used = new Set(pods.flatMap(claimsOf))
  const claims = supplied
    .filter((object) => isKind(object, "PersistentVolume"))
    .map(({ spec: { claimRef } }) => `${claimRef!.namespace}/${claimRef!.name}`)
    .filter((claim) => used.has(claim))
  const nodes = supplied.filter((object) => isKind(object, "Node")).map(keyOf)
  const gaps: ReadonlyArray<Gap | false> = [
    unguarded.length > 0 && {
      about: "budgets",
      namespaces: unguarded,
      message:
        `the input does not show the PodDisruptionBudgets of ${namesText(unguarded)}` +
        advice("if it has all that exist, pass --covers pdb")
    },
    claims.length > 0 && {
      about: "volumes",
      message: `the input does not show where the volumes of ${namesText(claims)} are`
    },
    !covers("pods") && {
      about: "pods",
      message:
        "the input may lack pods that take room on the nodes" +
        advice("if it has all, pass --covers all-namespaces,pods")
    },
    nodes.length > 0 && { about: "nodes", message: `the input has pods on ${namesText(nodes)}, and no such Node` }
  ]
  return gaps.filter((gap) => gap !== false)
}

export interface Surge {
  readonly surge: number
  /** The names of the nodes for which that number is only assumed. */
  readonly assumedFor: ReadonlyArray<string>
}

/** `given` is the value of --surge. One surge applies to all nodes, so the largest default counts. */
export const surgeFor = (nodes: ReadonlyArray<Node>, platform: string, given: number | undefined): Surge => {
  if (given !== undefined) return { surge: given, assumedFor: [] }
  const defaults = nodes.map((node) => shownSurgeOf(node, platform) ?? platformOf(node, platform).defaultSurge)
  const surge = Math.max(0, ...defaults)
  const assumed = nodes.filter((node) => shownSurgeOf(node, platform) !== surge)
  return { surge, assumedFor: assumed.map(({ metadata }) => metadata.name) }
}

const onProcedure: Dependency = {
  what: "whether your upgrade adds a node before it drains one",
  check: "Say so with --platform, --surge 1 or --surge 0."
}

interface Compared {
  readonly harm: Harm
  readonly disruption: { readonly name: string; readonly isUpgrade: boolean }
  readonly claim: ForecastClaim | undefined
}

/**
 * A violation that only one of the two procedures has depends on the procedure. `inPlace` has the results of the run
 * without a surge node, and `played` those of all other runs.
 */
export const withBothProcedures = <Result extends Compared>(
  played: ReadonlyArray<Result>,
  inPlace: ReadonlyArray<Result>,
  assumedFor: ReadonlyArray<string>
): ReadonlyArray<Result> => {
  const others = inPlace.flatMap((result) => {
    const claim = upgradeClaims.find(({ harms }) => harms.includes(result.harm.kind))
    return claim === undefined || result.harm.dependsOn !== undefined ? [] : [{ ...result, claim }]
  })
  const ofUpgrade = played.filter(({ claim, disruption }) => disruption.isUpgrade && upgradeClaims.includes(claim!))
  const isOnlyIn = ({ harm }: Result, opposite: ReadonlyArray<Result>): boolean =>
    harm.dependsOn === undefined &&
    (harm.nodes.length === 0 || harm.nodes.some((node) => assumedFor.includes(node))) &&
    !opposite.some((other) => other.harm.workload === harm.workload || other.harm.subject === harm.subject)
  const dependent = (result: Result): Result => ({ ...result, harm: { ...result.harm, dependsOn: onProcedure } })
  // The run without a surge node has only the first order of the nodes. It cannot clear a violation of another order.
  const isOfFirstOrder = (result: Result): boolean => ofUpgrade.includes(result) && result.disruption.name === "upgrade"
  const isCleared = (result: Result): boolean =>
    isOfFirstOrder(result) &&
    isOnlyIn(result, others) &&
    (result.harm.nodes.length === 0 || result.harm.nodes.every((node) => assumedFor.includes(node)))
  return [
    ...played.map((result) => (isCleared(result) ? dependent(result) : result)),
    ...others.filter((result) => isOnlyIn(result, ofUpgrade)).map(dependent)
  ]
}
