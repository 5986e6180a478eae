/** Restricts a rule about leader election to the processes that take part in one. */
import type { Always } from "#properties/framework/property.ts"

/** The monitor receives no event of a process that the topology runs with --leader-elect=false. */
export const ofElectors = (property: Always): Always => ({
  ...property,
  make: (history, ...rest) => {
    const monitor = property.make(history, ...rest)
    return (line) => history.processes.isUnelected(line.actor) ? undefined : monitor(line)
  }
})
