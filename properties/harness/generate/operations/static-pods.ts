/** Users write and remove static pod manifests on the nodes. */
import * as fc from "fast-check"
import { Effect } from "effect"
import { Unreachable } from "#impl/client/errors.ts"
import { containerOf } from "#model/objects/programs.ts"
import type { Manifest } from "#model/objects/pod/static.ts"
import { diskLabel } from "#harness/generate/pod-spec.ts"
import { logUniform } from "#harness/generate/numbers.ts"
import { fields, nodeName, type Act, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"
import { Shell } from "#harness/generate/operations/shell.ts"
import { withLongWaits } from "#harness/generate/long-waits.ts"

const names = fc.constantFrom("agent", "agent", "logger")
/** kubeadm's priority. With a lower one the scheduler preempts the mirror pod, and the static pod keeps running. */
const systemNodeCritical = 2_000_001_000 // priority of system-node-critical; pkg/apis/scheduling/types.go, v1.36
/** If the pod does not fit, the kubelet preempts other pods. */
const spec = fc.record({
  stop_ms: logUniform(1, 10_000), cpu: fc.constantFrom(undefined, undefined, "1", "2"),
  isChoosy: fc.constantFrom(true, false, false, false),
  priority: fc.constantFrom(systemNodeCritical, systemNodeCritical, systemNodeCritical, 0)
}).map(({ cpu, isChoosy, priority, stop_ms }) => ({
  priority, ...(isChoosy ? { nodeSelector: { [diskLabel.key]: diskLabel.value } } : {}),
  containers: [{ name: "main", ...containerOf({ kind: "server", stop_ms }),
    ...(cpu === undefined ? {} : { resources: { requests: { cpu } } }) }]
}))

/** A disk that rejects the write is treated like an unreachable node. */
const change = (node: string, name: string, written: ReadonlyArray<Manifest>): Act =>
  Effect.flatMap(Shell, (shell) => shell.writeManifests(node, (all) =>
    [...all.filter((one) => one.name !== name), ...written]) ? Effect.void
    : Effect.fail(new Unreachable({ address: node })))

export const manifestOperation: OperationKinds<"manifest.write" | "manifest.remove"> = {
  "manifest.write": {
    weight: 2, likelihood: 0.25,
    generate: (scene) =>
      fields("manifest.write", { name: names, node: nodeName(scene), spec: withLongWaits(scene.on, spec) }),
    act: ({ name, node, spec: given }) => change(node, name, [{ name, spec: given }])
  },
  "manifest.remove": {
    weight: 1, likelihood: 0.25,
    generate: (scene) => fields("manifest.remove", { name: names, node: nodeName(scene) }),
    act: ({ name, node }) => change(node, name, [])
  }
}
