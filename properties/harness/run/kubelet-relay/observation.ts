/**
 * A relay records what it sees of a real kubelet as the events of the simulated one, because the properties read those.
 * They are no steps of the kubelet's charts, so their chart is "run.kubelet".
 */
import type { Journal } from "#impl/journal.ts"
import type { Event } from "#model/events.ts"

export type Observe = (entity: string, event: Event, state: string) => void

export const observerOn = (journal: Journal["Service"]): Observe => {
  const wrote = journal.wrote as (chart: string, ...rest: Parameters<Observe>) => void
  return (entity, event, state) => wrote("run.kubelet", entity, event, state)
}
