/**
 * persistent-volume: what one sync of a PersistentVolumeClaim may write, and what it owes.
 *
 * States: idle, binding, lost, waiting (initial: idle).
 * Time:   every claim is synced every 15 s, which is when the controller finds a new volume or class.
 * Errors: a write that fails is no event of this chart. The next sync skips the writes that have succeeded.
 * Source: pkg/controller/volume/persistentvolume/pv_controller.go syncUnboundClaim, syncBoundClaim, bind, v1.36.
 * Deviates: The specification has no in-tree volume plugins and no migration annotations. It allows, and does not
 * require, a default class and provisioning for a terminating claim. No property sees this, because these rules only
 * check the simulator, and do not decide what it does.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { holderOf } from "#model/controllers/persistent-volume.ts"
import { candidatesOf, classOf, isCompleted, isReservedFor } from "#model/controllers/persistent-volume/matching.ts"
import { decisionChart } from "#model/decision-chart.ts"
import type { Condition, Rule } from "#model/described.ts"
import { equal } from "#model/objects/equality.ts"
import type { PersistentVolumeClaim as Claim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume as Volume } from "#model/objects/persistent-volume.ts"
import { defaultClassAmong, type StorageClass } from "#model/objects/storage-class.ts"
import { annotationOf, boundByController, provisioner, selectedNode } from "#model/objects/volume-constants.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface View {
  readonly claim: Claim
  readonly volumes: ReadonlyArray<Volume>
  readonly classes: ReadonlyArray<StorageClass>
}
interface OfVolume<Type extends string> {
  readonly type: Type
  readonly volume: Volume
}
interface OfClaim<Type extends string> {
  readonly type: Type
  readonly claim: Claim
}
export type Write =
  | OfVolume<"volume.reserved">
  | OfVolume<"volume.bound">
  | OfClaim<"claim.completed">
  | OfClaim<"phase.written">
  | OfClaim<"class.assigned">
  | OfClaim<"provisioning.requested">

const storageClassOf = ({ claim, classes }: View): StorageClass | undefined =>
  classes.find(({ metadata }) => metadata.name === classOf(claim))
const isDelayed = (view: View): boolean => storageClassOf(view)?.volumeBindingMode === "WaitForFirstConsumer"
const candidates = (view: View): ReadonlyArray<Volume> => candidatesOf(view.claim, view.volumes, isDelayed(view))
const candidate = (view: View, name: string | undefined): Volume | undefined =>
  candidates(view).find(({ metadata }) => metadata.name === name)
const hasVolumeName = ({ spec }: Claim): boolean => (spec.volumeName ?? "") !== ""
const isChosen = (object: Claim | Volume): boolean => annotationOf(object, boundByController) !== undefined

const provisionerOf = (view: View): string | undefined => {
  const waits = hasVolumeName(view.claim) || (isDelayed(view) && annotationOf(view.claim, selectedNode) === undefined)
  return waits ? undefined : storageClassOf(view)?.provisioner
}

const defaultClassOf = ({ claim, classes }: View): string | undefined =>
  hasVolumeName(claim) || classOf(claim) !== undefined ? undefined : defaultClassAmong(classes)?.metadata.name

const refersToClaim: Condition<View, OfVolume<string>> = {
  requires: "the claimRef of event.volume has the claim's namespace, name and uid",
  holds: ({ claim }, { volume }) => isReservedFor(volume, claim) && holderOf(volume) !== ""
}

const reservation: Rule<View, OfVolume<"volume.reserved">> = {
  isCandidate: {
    requires: "event.volume is a candidate",
    holds: (view, { volume }) => candidate(view, volume.metadata.name) !== undefined
  },
  refersToClaim,
  recordsChoice: {
    requires: "event.volume gains the annotation bound-by-controller exactly if it had no claimRef",
    holds: (view, { volume }) => {
      const before = candidate(view, volume.metadata.name) ?? volume
      return isChosen(volume) === (isChosen(before) || before.spec.claimRef === undefined)
    }
  }
}

const namesOwnVolume: Condition<View, OfClaim<string>> = {
  requires: "the volumeName of event.claim is that of a candidate whose claimRef has the claim's uid",
  holds: (view, { claim }) => candidate(view, claim.spec.volumeName)?.spec.claimRef?.uid === claim.metadata.uid
}

const completion: Rule<View, OfClaim<"claim.completed">> = {
  namesOwnVolume,
  recordsCompletion: {
    requires: `event.claim has the annotation bind-completed, and gains bound-by-controller exactly if the claim had no
      volumeName`,
    holds: ({ claim: before }, { claim }) =>
      isCompleted(claim) && isChosen(claim) === (isChosen(before) || !hasVolumeName(before))
  }
}

const boundPhase: Rule<View, OfClaim<"phase.written">> = {
  namesOwnVolume,
  reportsVolume: {
    requires: `event.claim is Bound, and its status has that volume's accessModes and capacity. The volume's annotation
      volume.alpha.kubernetes.io/pre-resize-capacity replaces its capacity`,
    holds: (view, { claim: { spec, status } }) => {
      const volume = candidate(view, spec.volumeName)
      if (volume === undefined || status.phase !== "Bound") return status.phase === "Bound"
      const former = annotationOf(volume, "volume.alpha.kubernetes.io/pre-resize-capacity")
      const capacities = [volume.spec.capacity, { storage: former }]
      return (
        equal(status.accessModes, volume.spec.accessModes) && capacities.some((other) => equal(status.capacity, other))
      )
    }
  },
  reportsAttributesClass: {
    requires: `if the claim was Pending, the currentVolumeAttributesClassName of event.claim is that volume's
      volumeAttributesClassName`,
    holds: (view, { claim: { spec, status } }) => {
      const volume = candidate(view, spec.volumeName)
      if (volume === undefined || view.claim.status.phase !== "Pending") return true
      return status.currentVolumeAttributesClassName === volume.spec.volumeAttributesClassName
    }
  }
}

const emptyPhase = (phase: string): Rule<View, OfClaim<"phase.written">> => ({
  reportsNoVolume: {
    requires: `event.claim is ${phase}, and its status has no accessModes, capacity or
      currentVolumeAttributesClassName`,
    holds: (_, { claim: { status } }) =>
      status.phase === phase && !status.accessModes && !status.capacity && !status.currentVolumeAttributesClassName
  }
})

const due = (view: View): ReadonlyArray<Work<Write>> => {
  const { claim } = view
  const { phase } = claim.status
  const work = (name: string, write: Write["type"], detail: string): ReadonlyArray<Work<Write>> => [
    { name, write, detail }
  ]
  const [volume] = candidates(view)
  if (volume !== undefined) {
    const isBound = holderOf(volume) !== "" && isCompleted(claim) && phase === "Bound"
    return isBound
      ? []
      : work("binding", "phase.written", `it is ${phase}, and not yet bound to ${volume.metadata.name}`)
  }
  if (isCompleted(claim))
    return phase === "Lost" ? [] : work("loss", "phase.written", `it is ${phase} without its volume`)
  if (hasDeletionTimestamp(claim)) return []
  if (defaultClassOf(view) !== undefined) return work("class", "class.assigned", "it lacks the default class")
  const driver = provisionerOf(view)
  if (driver === undefined || driver.startsWith("kubernetes.io/") || annotationOf(claim, provisioner) === driver)
    return []
  return work("provisioning", "provisioning.requested", `it does not ask ${driver} for a volume`)
}

const chart = decisionChart<View, Write>({
  view: {
    claim: "The cached claim, or the response to the controller's later write of it.",
    volumes: "The cached PersistentVolumes, or the responses to the controller's later writes of them.",
    classes: "The cached StorageClasses."
  },
  writes: {
    "volume.reserved":
      "Updates a volume to event.volume, which sets spec.claimRef. It is the first write of a binding.",
    "volume.bound": "Updates the phase of event.volume to Bound. It is the second.",
    "claim.completed": "Updates the claim to event.claim, which sets spec.volumeName or annotations. It is the third.",
    "phase.written": "Updates the status to that of event.claim, with another phase. It is the last.",
    "class.assigned": "Updates the claim to event.claim, which sets spec.storageClassName.",
    "provisioning.requested": "Updates the claim to event.claim, which sets the annotation storage-provisioner."
  },
  work: {
    binding: "The state is binding, and the candidate's claimRef lacks a uid, or the claim is not completed and Bound.",
    loss: "The state is lost, and the phase is not Lost.",
    class: "The state is waiting, the claim has no deletionTimestamp, and the rule assignsDefaultClass allows a write.",
    provisioning: `The same for the rule requestsVolume, unless the claim has that annotation already, or the
      provisioner begins with kubernetes.io/.`
  },
  terms: {
    annotations: `bind-completed and bound-by-controller have the prefix pv.kubernetes.io/ and the value "yes".
      storage-provisioner and selected-node have the prefix volume.kubernetes.io/. A claim with the first is
      completed.`,
    class:
      "The annotation volume.beta.kubernetes.io/storage-class, or else spec.storageClassName. Absent equals empty.",
    delayed: "A claim is delayed if its class is in classes, and has the volumeBindingMode WaitForFirstConsumer.",
    reserved: "A volume is reserved if its claimRef has the claim's namespace and name, and its uid or none.",
    suits: `A volume suits if it has no deletionTimestamp, at least the requested storage and accessModes, and the
      claim's volumeMode and volumeAttributesClassName.`,
    "a candidate": `For a completed claim: the volume that it names, if that has no claimRef or one with the claim's
      uid. For another claim with a volumeName: that volume, if it is reserved, or has no claimRef, suits and has the
      claim's class. Otherwise the best of the volumes that suit and are reserved; or, unless the claim is delayed, are
      Available, have no claimRef, have its class and match its selector. Fewer accessModes are better. Of those with
      the same modes a reserved one is best, and otherwise a smallest.`
  },
  states: {
    binding: {
      when: { requires: "there is a candidate", holds: (view) => candidates(view).length > 0 },
      description: "The sync binds the claim and a candidate to each other. Each write is conditional on its version.",
      allows: {
        "volume.reserved": { reservesCandidate: reservation },
        "volume.bound": { reportsBoundVolume: { refersToClaim } },
        "claim.completed": { completesBinding: completion },
        "phase.written": { reportsBoundClaim: boundPhase }
      }
    },
    lost: {
      when: { requires: "the claim is completed", holds: ({ claim }) => isCompleted(claim) },
      description: "The claim's volume is gone, or belongs to another claim.",
      allows: { "phase.written": { reportsLoss: emptyPhase("Lost") } }
    },
    waiting: {
      description: "No volume can be bound. The sync asks for one if the claim names none.",
      allows: {
        "phase.written": { reportsPending: emptyPhase("Pending") },
        "class.assigned": {
          assignsDefaultClass: {
            isDefault: {
              requires: "the claim has no volumeName and no class, and gets the youngest of the default classes",
              holds: (view, { claim }) => claim.spec.storageClassName === defaultClassOf(view)
            }
          }
        },
        "provisioning.requested": {
          requestsVolume: {
            namesProvisioner: {
              requires: `the claim has no volumeName, has selected-node if it is delayed, and gets the provisioner of
                its class as storage-provisioner`,
              holds: (view, { claim }) => annotationOf(claim, provisioner) === provisionerOf(view)
            }
          }
        }
      }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
