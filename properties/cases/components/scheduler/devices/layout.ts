/** The slices, claims and outcomes from which the cases about devices are written. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { deleteProtection } from "#model/objects/devices.ts"
import {
  attribute,
  createDeviceClaim,
  createDeviceClass,
  gpuDriver,
  withClaims
} from "#harness/generate/sessions/device-objects.ts"
import { create, type Fields, named, type Steps } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { a, isBound, isRejected, newPod, openNode } from "#properties/cases/components/scheduler/layout.ts"
import {
  allocatedClaim,
  claimWith,
  gpuClass,
  onlyNode,
  otherConsumer,
  request
} from "#properties/cases/components/shared/devices.ts"
import { own } from "#properties/cases/objects.ts"
import type { Counts } from "#properties/cases/outcomes.ts"

export const b: string = own("b")
export const slices = "resourceslices"

export const numbered = (devices: ReadonlyArray<Fields>): ReadonlyArray<Fields> =>
  devices.map((device, index) => ({ name: `gpu-${index}`, ...device }))

export const slice = (
  devices: ReadonlyArray<Fields>,
  { name = a, nodeName = a, ...pool }: Fields = {}
): SessionStep => {
  const spec = {
    driver: gpuDriver,
    nodeName,
    pool: { name: nodeName, generation: 1, resourceSliceCount: 1, ...pool },
    devices: numbered(devices)
  }
  return create(slices, named(name as string, { spec }))
}

export const small: Fields = { attributes: { model: { string: "small" } }, capacity: { memory: { value: "16Gi" } } }
export const large: Fields = { attributes: { model: { string: "large" } }, capacity: { memory: { value: "80Gi" } } }
export const isLarge: string = `${attribute("model")} == "large"`
export const onBus = (int: number, name = "bus"): Fields => ({ attributes: { [name]: { int } } })
export const sameBus: Fields = { matchAttribute: `${gpuDriver}/bus` }
export const twoOnOneBus: SessionStep = createDeviceClaim("gpu", {
  requests: [request({ count: 2 })],
  constraints: [sameBus]
})

export const deviceClass: SessionStep = createDeviceClass(gpuClass)
export const claim = (exactly: Fields = {}, name = "gpu"): SessionStep =>
  createDeviceClaim(name, { requests: [request(exactly)] })
export const pod = (name = "pod", claimName = "gpu"): SessionStep => newPod({ spec: withClaims(claimName) }, name)
export const base: Steps = [openNode(a), deviceClass]
export const taken: Steps = allocatedClaim("other", a, [otherConsumer])
export const sliceOfB: SessionStep = slice([small], { name: b, nodeName: b })
export const firstHalf: SessionStep = slice([small], { resourceSliceCount: 2 })

export const hasDevices = (...indexes: ReadonlyArray<number>): Counts => {
  const results = { $only: indexes.map((index) => ({ driver: gpuDriver, pool: a, device: `gpu-${index}` })) }
  const allocation = { devices: { results }, nodeSelector: onlyNode(a) }
  return [
    ...isBound(),
    ...claimWith({ allocation, reservedFor: [{ name: "pod" }] }, { finalizers: [deleteProtection] })
  ]
}
export const isUnallocated: Counts = claimWith({ allocation: null })

export const arrives = (name: string, steps: Steps, ends: Counts, when: Steps = [pod()]): Situation => ({
  name,
  given: [...base, ...steps],
  when,
  ends
})
export const gets = (what: string, steps: Steps, ...indexes: ReadonlyArray<number>): Situation =>
  arrives(`A pod gets ${what}`, steps, hasDevices(...indexes))
export const waits = (reason: string, steps: Steps): Situation =>
  arrives(`A pod gets no device ${reason}`, steps, [...isRejected(), ...isUnallocated])
