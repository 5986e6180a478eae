/** When each machine last pulled an image. A sync that needs an image waits for all earlier pulls of its node. */
import type { Line } from "#model/events.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import { machineOf } from "#properties/kubelet/facts.ts"
import { Timelines } from "#properties/kubelet/timelines.ts"

export class PullTimes {
  static readonly needs = ["runtimes"] as const
  readonly hears = ["image.pullBegan", "image.pulled", "image.pullFailed"] as const
  readonly #last: Timelines<Line>

  constructor(moment: Moment) {
    this.#last = new Timelines(moment)
  }

  onEvent(line: Line): void {
    this.#last.set(machineOf(line.actor), line)
  }

  settle(): void {
    this.#last.settle()
  }

  /** When the machine's last pull ended: Infinity during one, and -Infinity before the first. */
  ended_ms(machine: string): number {
    const last = this.#last.get(machine)
    if (last === undefined) return -Infinity
    return last.event.type === "image.pullBegan" ? Infinity : last.at_ms
  }
}
