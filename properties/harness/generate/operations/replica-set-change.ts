/** Users scale a ReplicaSet or change its template. */
import { podSpec } from "#harness/generate/pod-spec.ts"
import { change } from "#harness/generate/operations/objects.ts"
import { fields, setName, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"
import { fewer, replicas, withPlainer } from "#harness/generate/operations/replica-set-create.ts"

export const replicaSetChange: OperationKinds<"replicaSet.scale" | "replicaSet.update"> = {
  "replicaSet.scale": {
    weight: 4,
    generate: () => fields("replicaSet.scale", { name: setName, replicas }),
    act: ({ name, replicas }) => change("replicasets", name, (set) => ({ ...set, spec: { ...set.spec, replicas } })),
    simpler: fewer
  },
  "replicaSet.update": {
    weight: 1,
    generate: ({ on, topology }) =>
      fields("replicaSet.update", { name: setName, template: podSpec(on, topology, "Always") }),
    act: ({ name, template }) => change("replicasets", name, (set) =>
      ({ ...set, spec: { ...set.spec, template: { ...set.spec.template, spec: template } } })),
    simpler: withPlainer
  }
}
