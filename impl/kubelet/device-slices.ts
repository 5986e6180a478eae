/**
 * Publishes the machine's healthy devices, in one ResourceSlice for each driver. Spec: model/hardware/device.ts.
 *
 * Source: dynamic-resource-allocation/resourceslice/resourceslicecontroller.go, v1.36.
 * Deviates: The drivers of devices run inside the simulated kubelet. A ResourceSlice has no owner reference to its
 * Node, and stays while the kubelet restarts. (row objects-of-node-without-owner)
 */
import { Effect, Struct } from "effect"
import type { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import type { Informers } from "#impl/informer.ts"
import type { Machine, Process } from "#impl/ports.ts"
import { sliceRetry_ms } from "#model/limits/devices.ts"
import type { ResourceSlice } from "#model/objects/devices.ts"
import { equal } from "#model/objects/equality.ts"

interface Services {
  readonly client: Client["Service"]
  readonly informers: Informers["Service"]
  readonly machine: Machine["Service"]
  readonly process: Process["Service"]
}

const namesOf = (devices: ReadonlyArray<{ readonly name: string }> = []): ReadonlyArray<string> =>
  devices.map(({ name }) => name)

const publish = (
  { client, machine }: Services,
  driver: string,
  cached: (name: string) => ResourceSlice | undefined
): Effect.Effect<unknown, ApiError> => {
  const name = `${machine.name}-${driver}`
  const existing = cached(name)
  const devices = machine.devices
    .filter((device) => device.driver === driver && !machine.hasDeviceFailed(device.name))
    .map((device) => Struct.omit(device, ["driver"]))
  const pool = { name: machine.name, generation: (existing?.spec.pool.generation ?? 0) + 1, resourceSliceCount: 1 }
  const spec = { driver, nodeName: machine.name, pool, devices }
  if (existing === undefined) {
    return client.create("resourceslices", {
      apiVersion: "resource.k8s.io/v1",
      kind: "ResourceSlice",
      metadata: { name },
      spec
    })
  }
  if (equal(namesOf(existing.spec.devices), namesOf(devices))) return Effect.void
  return client.update("resourceslices", { ...existing, spec })
}

export const publishDevices = Effect.fnUntraced(function* (services: Services) {
  const { informers, machine, process } = services
  const drivers = new Set(machine.devices.map(({ driver }) => driver))
  const slices = informers.of("resourceslices", { fieldSelector: `spec.nodeName=${machine.name}` })
  const changes = process.mailbox<undefined>()
  const wake = (): void => changes.send(undefined)
  slices.addHandlers({ added: wake, updated: wake, deleted: wake })
  machine.onDevicesChanged(wake)
  yield* slices.synced
  for (;;) {
    const writes = Effect.forEach(drivers, (driver) => publish(services, driver, (name) => slices.get(name)))
    const result = yield* Effect.result(writes)
    // No event shows a slice that is deleted before the informer has it, so the loop waits to observe it.
    const isObserved = [...drivers].every((driver) => slices.get(`${machine.name}-${driver}`) !== undefined)
    yield* result._tag === "Success" && isObserved ? changes.take : Effect.sleep(sliceRetry_ms)
  }
})
