/**
 * persistent-volume: what one sync of a PersistentVolume may write, and what it owes.
 *
 * States: idle, free, released, bound, misbound (initial: idle).
 * Time:   every volume is synced every 15 s.
 * Errors: a write that fails is no event of this chart. The next sync tries again.
 * Source: pkg/controller/volume/persistentvolume/pv_controller.go syncVolume, unbindVolume, v1.36.
 * Deviates: The specification does not say how an in-tree plugin deletes or recycles a released volume.
 * (row static-volume-not-deleted)
 */
import { holderOf } from "#model/controllers/persistent-volume.ts"
import { type Alternatives, decisionChart } from "#model/decision-chart.ts"
import { equal } from "#model/objects/equality.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { annotationOf, boundByController, provisionedBy } from "#model/objects/volume-constants.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface View {
  readonly volume: PersistentVolume
  readonly claim: PersistentVolumeClaim | null
}
interface PhaseWrite {
  readonly type: "phase.written"
  readonly phase: string
}
export type Write = PhaseWrite | { readonly type: "volume.unbound"; readonly volume: PersistentVolume }

const isFree = ({ volume }: View): boolean => holderOf(volume) === ""

const isBound = ({ claim, volume }: View): boolean =>
  claim !== null && ["", volume.metadata.name].includes(claim.spec.volumeName ?? "")

const isReleased = (view: View): boolean => {
  const { claim, volume } = view
  const isDisposable =
    annotationOf(volume, provisionedBy) !== undefined && volume.spec.persistentVolumeReclaimPolicy === "Delete"
  return claim === null || (!isBound(view) && isDisposable)
}

const reporting = (...phases: ReadonlyArray<string>): Alternatives<View, PhaseWrite> => ({
  [`reports${phases[0]}`]: {
    hasPhase: { requires: `event.phase is ${phases.join(" or ")}`, holds: (_, { phase }) => phases.includes(phase) }
  }
})

const due = (view: View): ReadonlyArray<Work<Write>> => {
  const { phase = "" } = view.volume.status
  const expect = (...phases: ReadonlyArray<string>): ReadonlyArray<Work<Write>> =>
    phases.includes(phase)
      ? []
      : [{ name: "phase", write: "phase.written", detail: `it is ${phase}, expected ${phases[0]}` }]
  if (isFree(view)) return expect("Available")
  if (isReleased(view)) return expect("Released", "Failed")
  if (isBound(view)) return view.claim!.spec.volumeName ? expect("Bound") : []
  return [{ name: "unbinding", write: "volume.unbound", detail: "it refers to a claim that has another volume" }]
}

const chart = decisionChart<View, Write>({
  view: {
    volume: "The cached volume, or the response to the controller's later write of it.",
    claim: `The claim with the namespace, name and uid of its claimRef, or null. If the cache lacks that claim, the
      controller reads it from the API server.`
  },
  writes: {
    "phase.written": "Updates status.phase to event.phase.",
    "volume.unbound": "Updates the volume to event.volume, whose claimRef has no uid."
  },
  work: {
    phase: "The volume lacks a phase that its state allows. In the state bound, only once the claim has a volumeName.",
    unbinding: "The state is misbound."
  },
  states: {
    free: {
      when: { requires: "the volume has no claimRef with a uid", holds: isFree },
      description: "A claim may bind the volume.",
      allows: { "phase.written": reporting("Available") }
    },
    released: {
      when: {
        requires: `claim is null; or it names another volume, and this one has the reclaim policy Delete and the
          annotation pv.kubernetes.io/provisioned-by`,
        holds: isReleased
      },
      description: "The volume's claim no longer needs it. Its provisioner or an administrator reclaims it.",
      allows: { "phase.written": reporting("Released", "Failed") }
    },
    bound: {
      when: { requires: "the claim names this volume, or none", holds: isBound },
      description: "The volume belongs to its claim, whose own sync completes the binding.",
      allows: { "phase.written": reporting("Bound") }
    },
    misbound: {
      description: "The claim has got another volume. The sync frees this one.",
      allows: {
        "volume.unbound": {
          freesVolume: {
            keepsReservation: {
              requires: `a volume with the annotation pv.kubernetes.io/bound-by-controller loses that and its claimRef,
                and any other keeps the namespace and name of its claimRef`,
              holds: ({ volume: before }, { volume }) => {
                const named = ({ spec }: PersistentVolume): unknown =>
                  spec.claimRef && [spec.claimRef.namespace, spec.claimRef.name]
                const kept = annotationOf(before, boundByController) === undefined ? named(before) : undefined
                return annotationOf(volume, boundByController) === undefined && equal(named(volume), kept)
              }
            }
          }
        }
      }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
