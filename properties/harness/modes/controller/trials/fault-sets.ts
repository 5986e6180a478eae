/** Packs the enumerated faults into sets, each of which is injected in one trial. */
import { isOnRead } from "#harness/modes/controller/trials/causes.ts"
import type { ControllerFault, FaultType } from "#harness/scenario/controller-faults.ts"

export type FaultSet = ReadonlyArray<ControllerFault>

/** Most of the published bugs of controllers need one of these. */
export const firstTypes: ReadonlyArray<FaultType> = ["crash", "stale-restart"]

interface Packing {
  /** Only the faults of one family share a trial. */
  readonly family: string
  /** A step has at most `perStep` faults of one group. */
  readonly group: string
  readonly perStep: number
}

/** Each failure doubles a controller's backoff, and client-go's example gives a key up after five retries. */
const failures_max = 4

/** Undefined for a fault that hides the rest of its trial, or lasts until its end. */
const packingOf = (fault: ControllerFault): Packing | undefined => {
  const own = (perStep: number, family: string = fault.type): Packing => ({ family, group: family, perStep })
  if (isOnRead(fault)) return own(1, "read")
  switch (fault.type) {
    case "crash":
    case "stale-restart":
      return own(Infinity)
    case "refuse":
    case "lose-answer":
    case "call-error":
    case "call-lose-answer":
      return { family: "request", group: "failure", perStep: failures_max }
    case "stale-write":
      return { family: "request", group: "stale-write", perStep: failures_max }
    // A controller is most confused if only one of its caches is behind.
    case "hold-watch":
    case "expire-watch":
      return { family: "request", group: "watch", perStep: 1 }
    case "merge-steps":
    case "namesake":
    case "call-silence":
    case "clock-skew":
    case "recreate":
      return undefined
    default:
      return own(1)
  }
}

const familyOf = (fault: ControllerFault): string => packingOf(fault)?.family ?? fault.type

const haveSameRequest = (first: ControllerFault, second: ControllerFault): boolean =>
  "request" in first && "request" in second && first.request === second.request && first.nth === second.nth

const hasRoomFor = (set: FaultSet, fault: ControllerFault): boolean => {
  const packing = packingOf(fault)
  if (packing === undefined) return false
  const inStep = set.filter(({ step }) => step === fault.step)
  const inGroup = inStep.filter((other) => packingOf(other)!.group === packing.group)
  return inGroup.length < packing.perStep && !inStep.some((other) => haveSameRequest(other, fault))
}

const packed = (family: FaultSet): ReadonlyArray<FaultSet> => {
  const sets: Array<Array<ControllerFault>> = []
  for (const fault of family) {
    const open = sets.find((set) => hasRoomFor(set, fault))
    if (open === undefined) sets.push([fault])
    else open.push(fault)
  }
  return sets.map((set) => set.toSorted((a, b) => a.step - b.step))
}

/** Each fault is in one set. Crashes and stale views come first, then one set of each family, then the largest. */
export const faultSets = (faults: FaultSet): ReadonlyArray<FaultSet> => {
  const families = [...Map.groupBy(faults, familyOf).values()].map(packed)
  const bySize = (a: FaultSet, b: FaultSet): number => b.length - a.length
  const heads = families.map(([first]) => first!).sort(bySize)
  const first = firstTypes.flatMap((type) => heads.filter(([fault]) => fault!.type === type))
  const tails = families.flatMap((sets) => sets.slice(1)).sort(bySize)
  return [...new Set([...first, ...heads, ...tails])]
}
