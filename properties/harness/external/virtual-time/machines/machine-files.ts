/** The files of the real processes on one simulated machine. They are in a directory of the host. */
import { constants } from "node:os"
import { Effect } from "effect"
import type { DiskState } from "#impl/sim/disk.ts"
import type { SimMachine } from "#impl/sim/machine.ts"
import { type Change, type FileId } from "#harness/external/virtual-time/disk/changes.ts"
import { FileSystem } from "#harness/external/virtual-time/disk/file-system.ts"
import { writeToHost } from "#harness/external/virtual-time/disk/host-files.ts"
import type { Incarnation } from "#harness/run/stand-in.ts"

const { EIO, ENOSPC, EROFS } = constants.errno
const errorNumbers: Readonly<Record<DiskState, number>> = { ok: 0, slow: 0, full: ENOSPC, readonly: EROFS, io: EIO }

export class MachineFiles {
  readonly directory: string
  readonly #machine: SimMachine
  readonly #random: () => number
  #files = new FileSystem()
  #lost: "cache" | "content" | undefined

  constructor(machine: SimMachine, directory: string, random: () => number) {
    this.directory = directory
    this.#machine = machine
    this.#random = random
    machine.disk.onLoss = (lost) => void (this.#lost = this.#lost === "content" ? "content" : lost)
    writeToHost(this.#files, directory)
  }

  /** The number of the error with which a change fails now, or 0. */
  get failure(): number {
    return errorNumbers[this.#machine.disk.state]
  }

  /** True if the directory still has what the machine has lost. */
  get isOutdated(): boolean {
    return this.#lost !== undefined
  }

  nameOf(file: FileId): string | undefined {
    return this.#files.nameOf(file)
  }

  apply(change: Change): void {
    this.#files.apply(change)
  }

  /** Takes as long as a sync of the simulated disk. The effect returns the number of an error, or 0. */
  beginSync(file: FileId, { disk }: Incarnation): Effect.Effect<number> {
    const end = this.#files.beginSync(file)
    const onSuccess = (): number => {
      end()
      return 0
    }
    return Effect.match(disk.sync("files"), { onSuccess, onFailure: ({ reason }) => errorNumbers[reason] })
  }

  /** Brings the directory up to date. The machine's processes must have ended. */
  recover(): void {
    if (this.#lost === "content") this.#files = new FileSystem()
    else this.#files.loseCache(this.#random)
    this.#lost = undefined
    writeToHost(this.#files, this.directory)
  }
}
