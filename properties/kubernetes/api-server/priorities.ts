/** Priority admission. Source: plugin/pkg/admission/priority/admission.go; apis/scheduling/types.go, v1.36. */
import { always, type Property } from "#properties/framework/property.ts"

const systemValues = new Map([["system-cluster-critical", 2_000_000_000], ["system-node-critical", 2_000_001_000]])

export const priorityFollowsClass: Property = always({
  id: "api-server.priority-follows-class", needs: ["pods", "priorityclasses"],
  says: "a pod that names a PriorityClass is created only if the class has existed, and gets its value",
  each: "pods.created",
  while: ({ spec }, { history }) => history.programs.areGeneric && (spec.priorityClassName ?? "") !== "",
  check: ({ spec: { priority, priorityClassName: name = "" } }, { now }) => {
    const values = systemValues.has(name) ? [systemValues.get(name)]
      : [...now.priorityclasses.history(name)].flatMap(({ object }) => object?.value ?? [])
    return values.includes(priority ?? NaN)
      || `has priority ${priority}; PriorityClass ${name} has had the values [${values.join(", ")}]`
  }
})
