/** hardware: the devices of a machine, such as GPUs. Spec: model/hardware/device.ts. */
import type { EventOf } from "#model/events.ts"
import type { MachineDevice } from "#model/events/node-template.ts"

type Recorder = (event: EventOf<"device">, state: "healthy" | "failed") => void

export class Devices {
  readonly all: ReadonlyArray<MachineDevice>
  /** The driver's handler. A restarted driver replaces it. */
  onChange: () => void = () => {}
  readonly #record: Recorder
  readonly #failed = new Set<string>()

  constructor(all: ReadonlyArray<MachineDevice>, record: Recorder) {
    this.all = all
    this.#record = record
  }

  hasFailed(name: string): boolean {
    return this.#failed.has(name)
  }

  setFailed(name: string, hasFailed: boolean): void {
    const driver = this.all.find((device) => device.name === name)?.driver
    if (driver === undefined || hasFailed === this.hasFailed(name)) return
    if (hasFailed) {
      this.#failed.add(name)
      this.#record({ type: "device.failed", driver, name }, "failed")
    } else {
      this.#failed.delete(name)
      this.#record({ type: "device.repaired", driver, name }, "healthy")
    }
    this.onChange()
  }
}
