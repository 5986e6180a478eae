/** Checks the bounds of a rolling update in the view of each write. */
import { type Bound, bounds as specified } from "#model/controllers/deployment/bounds.ts"
import { deploymentController } from "#properties/kubernetes/controllers/deployment/component.ts"
import type { History } from "#properties/framework/history.ts"
import type { Line } from "#model/events.ts"
import { about, always, type MonitorResult, needing, type Property, satisfied } from "#properties/framework/property.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"

const within = ({ applies, id, problem, says }: Bound): Property => {
  const make = (history: History): ((line: Line) => MonitorResult) => {
    const observer = deploymentController.observer(history)
    return (line) => {
      const decision = observer.decisionAt(line)
      if (decision === undefined || !("write" in decision)) return undefined
      const { someView, subject, write } = decision
      if (!("set" in write) || !applies(write)) return undefined
      let found: string | undefined
      const holds = someView((view) => {
        const wrong = problem(view, write)
        found ??= wrong
        return wrong === undefined
      })
      if (holds !== false) return holds === true ? satisfied : holds
      return (
        found && about([write.set, subject], `${nameOf(write.set)} was scaled to ${write.set.spec.replicas}: ${found}`)
      )
    }
  }
  const property = always(id, says, [82], make, ["replicasets.created", "replicasets.updated"])
  return needing(["deployments", "replicasets", "times"], property)
}

export const bounds: ReadonlyArray<Property> = specified.map(within)
