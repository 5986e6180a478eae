/** What a process needs from the machine that it runs on. machine.ts implements it. */
import type { StateValue } from "#impl/journal.ts"
import type { Machine } from "#impl/ports.ts"
import type { MachineClock } from "#impl/sim/clock.ts"
import type { MachineDisk } from "#impl/sim/disk.ts"
import type { SimNodeNetwork } from "#impl/sim/node-network.ts"
import type { ProcessScheduler } from "#impl/sim/scheduler.ts"
import type { EventOf } from "#model/events.ts"

export interface ProcessHost {
  readonly name: string
  readonly config: { readonly hasStorage?: boolean; readonly volumes_max?: number | undefined }
  readonly serves: boolean
  readonly monotonic_ms: number
  readonly clock: MachineClock
  readonly disk: MachineDisk
  readonly firmware: ProcessScheduler
  readonly nodeNetwork: SimNodeNetwork
  port(process: string, scheduler: ProcessScheduler): Machine["Service"]
  wroteProcess(process: string, event: EventOf<"process">, state: StateValue): void
  processEnded(): void
  forgetHandlers(process: string): void
}
