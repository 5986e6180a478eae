/** Users create claims, run pods that write to the volumes on various nodes, and delete the claims. */
import { Effect } from "effect"
import * as fc from "fast-check"
import type { OperationOf } from "#model/events/operations.ts"
import type { GivenPodSpec } from "#model/objects/pod.ts"
import { containerOf } from "#model/objects/programs.ts"
import { logUniform } from "#harness/generate/numbers.ts"
import { sendRequest, namespace, pod } from "#harness/generate/operations/objects.ts"
import { fields, nodeName, type OperationKinds, type Scene } from "#harness/generate/operations/operation-kind.ts"
import { recreate } from "#harness/generate/operations/pod-create.ts"

const needs = "run:storage"
const claimName = fc.constantFrom("data-0", "data-1", "data-2")
const writerName = fc.constantFrom("writer-0", "writer-1", "writer-2", "writer-3")
/** The pod's node. It is usually left to the scheduler. */
const place = (scene: Scene): fc.Arbitrary<string | undefined> =>
  fc.oneof({ weight: 2, arbitrary: fc.constant(undefined) }, { weight: 1, arbitrary: nodeName(scene) })

/** A trigger just after a claim is deleted, because its volume can be claimed only briefly before it is deleted too. */
const freed = fc.record({
  actor: fc.constant("etcd"), event: fc.constant("object.deleted"), of: fc.constant("persistentvolumeclaims/"),
  nth: fc.constantFrom(1, 1, 2), delay_ms: logUniform(3, 3_000)
})

const write_ms = 5_000 // ASSUMED: often enough to detect two concurrent writers, and rarely enough to be cheap.
const grace_s = 5 // ASSUMED: volumes move more often if pods terminate quickly.
type Writer = Pick<OperationOf<"writer.create">, "claim" | "node">
const specOf = ({ claim, node }: Writer): GivenPodSpec => ({
  containers: [{ name: "main", ...containerOf({ kind: "server", write_ms }),
    volumeMounts: [{ name: "data", mountPath: "/data" }] }],
  terminationGracePeriodSeconds: grace_s,
  volumes: [{ name: "data", persistentVolumeClaim: { claimName: claim } }],
  ...(node === undefined ? {} : { nodeSelector: { "kubernetes.io/hostname": node } })
})
const withoutNode = <O extends Writer>({ node, ...plain }: O) => node === undefined ? [] : [plain as unknown as O]

export const claimOperation: OperationKinds<
  "claim.create" | "claim.delete" | "volumes.reuse" | "writer.create" | "writer.move" | "writer.delete"
> = {
  "claim.create": {
    weight: 5, needs, likelihood: 0.95,
    generate: () => fields("claim.create", { name: claimName,
      storageClass: fc.constantFrom(undefined, undefined, "immediate", "kept", "zonal", "zonal-kept", "labelled"),
      mode: fc.constantFrom("ReadWriteOnce", "ReadWriteOnce", "ReadWriteOnce", "ReadWriteMany", "ReadWriteOncePod") }),
    act: ({ mode, name, storageClass }) => sendRequest((client) => client.create("persistentvolumeclaims", {
      apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name, namespace },
      spec: { accessModes: [mode], resources: { requests: { storage: "1Gi" } },
        ...(storageClass === undefined ? {} : { storageClassName: storageClass }) }
    })),
    simpler: ({ storageClass, ...plain }) => storageClass === undefined ? [] : [plain]
  },
  "claim.delete": {
    weight: 3, needs,
    generate: () => fields("claim.delete", { name: claimName }),
    act: ({ name }) => sendRequest((client) => client.delete("persistentvolumeclaims", namespace, name))
  },
  "volumes.reuse": {
    weight: 2, needs,
    generate: ({ on }) => fields("volumes.reuse", {
      claim: fc.oneof({ weight: 1, arbitrary: fc.constant(undefined) }, { weight: 2, arbitrary: claimName }),
      upon: on.has("run:answers") ? fc.option(freed, { freq: 3, nil: undefined }) : fc.constant(undefined)
    }),
    act: ({ claim }) => sendRequest((client) => Effect.gen(function*() {
      const { items } = yield* client.list("persistentvolumes")
      const released = items.filter(({ status }) => status.phase === "Released")
      for (const { metadata: { name, resourceVersion } } of released) {
        yield* client.patch("persistentvolumes", "", name, { metadata: { resourceVersion }, spec: { claimRef: null } })
      }
      const [volume] = released
      if (claim === undefined || volume === undefined) return
      const { accessModes, capacity, storageClassName } = volume.spec
      yield* client.create("persistentvolumeclaims", {
        apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: claim, namespace },
        spec: { accessModes, resources: { requests: capacity }, volumeName: volume.metadata.name,
          ...(storageClassName === undefined ? {} : { storageClassName }) }
      })
    })),
    simpler: ({ claim, ...plain }) => claim === undefined ? [] : [plain]
  },
  "writer.create": {
    weight: 6, needs, likelihood: 0.95,
    generate: (scene) => fields("writer.create", { name: writerName, claim: claimName, node: place(scene) }),
    act: (operation) => sendRequest((client) => client.create("pods", pod(operation.name, specOf(operation)))),
    simpler: withoutNode
  },
  "writer.move": {
    weight: 4, needs,
    generate: (scene) => fields("writer.move", { name: writerName, claim: claimName, node: place(scene) }),
    act: (operation) => recreate(operation.name, specOf(operation)),
    simpler: (operation) => [...withoutNode(operation), { ...operation, type: "writer.create" }]
  },
  "writer.delete": {
    weight: 6, needs,
    generate: () => fields("writer.delete", { name: writerName, force: fc.constantFrom(undefined, true) }),
    act: ({ force, name }) => sendRequest((client) => client.delete("pods", namespace, name,
      force === true ? { gracePeriodSeconds: 0 } : {})),
    simpler: ({ force, ...plain }) => force === undefined ? [] : [plain]
  }
}
