/** Chooses the release of Kubernetes that a run follows. See docs/reference/simulated-cluster.md. */
import type { Warning } from "#model/events/steps.ts"
import { laterFieldsIn } from "#model/objects/fields/gaps.ts"
import {
  compareReleases,
  defaultRelease,
  firstWith,
  laterPatchWithout,
  nearestKnownRelease
} from "#model/kinds/releases.ts"
import { laterReleaseDoubt, releaseCaveat, releaseText, statedReleaseDoubt } from "#harness/options/kubernetes-flag.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { type ClusterDescription, releaseNamed } from "#harness/manifests/cluster-description/schema.ts"
import type { FieldUse } from "#harness/manifests/fields/uses.ts"

export interface ReleaseEvidence {
  /** What the user has asked for. */
  readonly stated?: string | number | undefined
  readonly ofControlPlane?: string | undefined
  readonly ofNodes: ReadonlyArray<string | number | undefined>
}

export interface ChosenRelease {
  /** The part of a topology. It is empty for the default release. */
  readonly topology: { readonly kubernetes?: string }
  /** As the user or the input names it. The run follows the nearest known release. */
  readonly named: string
  /** For the report. */
  readonly notes: ReadonlyArray<string>
  /** Present if the run follows another release than the named one. */
  readonly caveat?: string | undefined
  /** Present if the user names an unknown release, or if the input shows a later one than Plimsoll knows. */
  readonly doubt?: string | undefined
}

const chosen = (release: string, origin: string): ChosenRelease => {
  const kubernetes = nearestKnownRelease(release)
  return {
    topology: kubernetes === defaultRelease ? {} : { kubernetes },
    named: release,
    caveat: releaseCaveat(release),
    notes: [`Kubernetes ${releaseText(release, origin)}`]
  }
}

export const chooseRelease = ({ ofControlPlane, ofNodes, stated }: ReleaseEvidence): ChosenRelease => {
  const named = releaseNamed(stated)
  if (named !== undefined) return { ...chosen(named, ""), doubt: statedReleaseDoubt(named) }
  const kubelets = ofNodes.flatMap((version) => releaseNamed(version) ?? [])
  const shown = ofControlPlane ?? kubelets.toSorted(compareReleases).at(-1)
  if (shown === undefined) return chosen(defaultRelease, ", the default")
  const origin = ofControlPlane === undefined ? ", assumed from the newest Node" : ", as the control plane shows"
  return { ...chosen(shown, origin), doubt: laterReleaseDoubt(shown) }
}

export const releaseOfDescription = ({ kubernetes, nodes }: ClusterDescription): ChosenRelease =>
  chooseRelease({ stated: kubernetes, ofNodes: typeof nodes === "object" ? nodes.map((node) => node.kubelet) : [] })

/** The release of a flag or a scenario takes the place of the description's own. */
export const withStatedRelease = (
  description: ClusterDescription | undefined,
  kubernetes: string | number | undefined
): ClusterDescription | undefined => (kubernetes === undefined ? description : { ...description, kubernetes })

export const laterFieldId = "field.later-release"

export const laterFieldWarnings = (object: ManifestObject, release: string = defaultRelease): ReadonlyArray<Warning> =>
  laterFieldsIn(object, release).map(({ field, gate }) => {
    const later = firstWith(gate)
    const message =
      `${field} needs the feature gate ${gate}, which is off in Kubernetes ${release} and on from ${later}; ` +
      `check it with --kubernetes ${later}`
    return { id: laterFieldId, subject: subjectOf(object), field, message }
  })

/** The fields that the release drops, although the described patch release may have their gate on. */
export const earlyPatchUses = (
  objects: ReadonlyArray<ManifestObject>,
  description: ClusterDescription
): ReadonlyArray<FieldUse> => {
  const kubelets =
    typeof description.nodes === "object" ? description.nodes.flatMap(({ kubelet }) => kubelet ?? []) : []
  const versions = [description.kubernetes ?? kubelets].flat().map(String)
  const release = releaseOfDescription(description).topology.kubernetes
  if (release === undefined) return []
  return objects.flatMap((object) =>
    laterFieldsIn(object, release).flatMap(({ field, gate }): ReadonlyArray<FieldUse> => {
      const first = versions
        .map((version) => laterPatchWithout(gate, version))
        .find((found) => found?.startsWith(release))
      if (first === undefined) return []
      const says = `The gate ${gate} is on in ${release} before ${first}; for a later patch, pass --kubernetes ${first}`
      const subject = subjectOf(object)
      return [{ field, gap: { decides: "admission", says }, subject, affected: [subject] }]
    })
  )
}
