/** Only running processes emit events, and no process exits without a reason. */
import { always, satisfied, type Property } from "#properties/framework/property.ts"

/** Machines, the history and the simulator emit events without a process of that name. */
const hasProcess = (actor: string): boolean =>
  actor.includes("/") && !actor.startsWith("machine/") && !actor.startsWith("network/") &&
    !actor.startsWith("storage/")

const inactiveProcessesAreSilent = always("cluster.inactive-process-silent",
  "a process that is stopped or paused emits no event", [], () => {
    const running = new Set<string>()
    return ({ actor, event }) => {
      switch (event.type) {
        case "process.started":
        case "process.resumed":
          running.add(event.process)
          return undefined
        case "process.crashed":
        case "process.stopped":
        case "process.paused":
          running.delete(event.process)
          return undefined
        default:
          return running.has(actor) || !hasProcess(actor) ? satisfied
            : `${actor} emitted ${event.type} while it was not running`
      }
    }
  })

/** A process that exits by itself gives a reason, such as a lost Lease or an unreadable file. */
const noUnexpectedExit = always("cluster.no-unexpected-exit", "no process exits by itself without an error",
  [], () => ({ event }) =>
    event.type === "process.crashed" && event.reason === "exited" ? `${event.process} exited by itself` : satisfied,
  ["process.crashed"])

export const properties: ReadonlyArray<Property> = [inactiveProcessesAreSilent, noUnexpectedExit]
