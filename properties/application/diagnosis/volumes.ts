/** The constraints that a pod's volumes put on its node. */
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { claimsOf, noProvisioner } from "#model/objects/volume-constants.ts"
import { exceedsLimit, isExclusive, isInPlace, isReachable } from "#model/scheduler/claims.ts"
import { allowsTopology } from "#model/scheduler/volume-rules.ts"
import { type UsedClaim, usedClaims } from "#properties/application/diagnosis/claims.ts"
import type { Barrier, Constraint, Situation } from "#properties/application/diagnosis/constraint.ts"
import { namesText, volumeField } from "#properties/application/diagnosis/templates.ts"
import type { ApplicationState } from "#properties/application/state.ts"
import { suits, volumesMeantFor } from "#properties/application/diagnosis/unmatched-volumes.ts"

/** A constraint that each claim of the pod must meet. The cause names the claim that rejects the first node. */
const ofEachClaim = (
  kind: string,
  allows: (used: UsedClaim, node: Node, situation: Situation) => boolean,
  explain: (used: UsedClaim, situation: Situation) => Pick<Barrier, "otherwise" | "says">
): Constraint => ({
  kind,
  allows: (situation) => {
    const claims = usedClaims(situation.pod, situation.state)
    return (node) => claims.every((used) => allows(used, node, situation))
  },
  explain: (situation, nodes) => {
    const used = usedClaims(situation.pod, situation.state).find((other) => !allows(other, nodes[0]!, situation))!
    return { ...explain(used, situation), field: volumeField(used.volumeName), changes: [] }
  }
})

const reaches = ({ volume }: UsedClaim, node: Node): boolean =>
  volume === undefined || (isReachable(volume, node) && isInPlace(volume, node))

const boundVolume = ofEachClaim("volume-unreachable", reaches, (used, { cluster }) => {
  const reaching = cluster.nodes.filter((node) => reaches(used, node))
  if (reaching.length === 0) {
    return {
      says: `The volume of its claim ${used.name} was on a node that is gone.`,
      otherwise: "delete the claim to start with an empty volume, or restore a node that reaches the volume"
    }
  }
  return {
    says: `The volume of its claim ${used.name} can be used only on ${namesText(reaching)}, where the pod cannot run.`,
    otherwise: "add a node that reaches the volume, or run a replica with a volume elsewhere"
  }
})

const canGetVolume = ({ claim, storageClass, volume }: UsedClaim, node: Node, { state }: Situation): boolean => {
  if (claim === undefined || volume !== undefined || claim.spec.volumeName || storageClass === undefined) return true
  if (!state.covers("persistentvolumes")) return true
  if (storageClass.provisioner !== noProvisioner && allowsTopology(storageClass, node)) return true
  return volumesMeantFor(claim, state.all("persistentvolumes")).some(
    (free) => suits(free, claim) && isReachable(free, node)
  )
}

const newVolume = ofEachClaim("no-volume", canGetVolume, ({ name, storageClass }) => ({
  says: `The class ${storageClass!.metadata.name} has no volume for its claim ${name} on any node that it can use.`,
  otherwise: `create a PersistentVolume of the class ${storageClass!.metadata.name}, or use another class`
}))

const otherUser = ({ claim, name }: UsedClaim, { cluster, pod }: Situation): Pod | undefined => {
  if (!isExclusive(claim)) return undefined
  return cluster.placed.find((other) => claimsOf(other.pod).includes(`${pod.metadata.namespace}/${name}`))?.pod
}

const exclusiveClaim = ofEachClaim(
  "claim-in-use",
  (used, _, situation) => otherUser(used, situation) === undefined,
  (used, situation) => ({
    says: `Pod ${otherUser(used, situation)!.metadata.name} uses its ReadWriteOncePod claim ${used.name}.`,
    otherwise: "give each pod a claim of its own"
  })
)

const volumesOfDriver = (pod: Pod, driver: string, state: ApplicationState): ReadonlyArray<string> =>
  usedClaims(pod, state)
    .filter(({ storageClass, volume }) => (volume ? volume.spec.csi?.driver : storageClass?.provisioner) === driver)
    .map(({ name }) => `${pod.metadata.namespace}/${name}`)

const volumeLimit: Constraint = {
  kind: "volume-limit",
  allows:
    ({ cluster, pod, state }) =>
    ({ metadata: { name } }) =>
      (state.get("csinodes", "", name)?.spec.drivers ?? []).every(({ allocatable, name: driver }) => {
        const own = volumesOfDriver(pod, driver, state)
        if (own.length === 0) return true
        const others = cluster.podsOn(name).flatMap((other) => volumesOfDriver(other, driver, state))
        return !exceedsLimit(others, own, allocatable?.count ?? Infinity)
      }),
  explain: () => ({
    says: "Every node that it can use has as many volumes as its CSI driver allows.",
    field: (spec) => spec.volumes && "volumes",
    changes: [],
    otherwise: "add a node"
  })
}

export const volumeConstraints: ReadonlyArray<Constraint> = [boundVolume, newVolume, exclusiveClaim, volumeLimit]
