/** The versions of its Node against which a kubelet may admit pods. */
import type { Node } from "#model/objects/node.ts"
import type { History } from "#properties/history.ts"
import { machineOf } from "#properties/kubelet/facts.ts"

/**
 * From the current version back to the last one that the kubelet's informer reported. After a deletion the kubelet
 * keeps the version that it read last, which can be any.
 */
export const nodeVersionsOf = ({ informers, now }: History, kubelet: string): ReadonlyArray<Node> => {
  const name = machineOf(kubelet)
  const observed = now.nodes.named(name) === undefined ? 0 : informers.revision(kubelet, "nodes")
  const versions: Array<Node> = []
  for (const { object, revision } of now.nodes.history(name)) {
    if (object === undefined) continue
    versions.push(object)
    if (revision <= observed) break
  }
  return versions
}

/** True if the informer has reported no Node, so the kubelet may use the Node that it would register. */
export const mayUseInitialNode = (history: History, kubelet: string): boolean =>
  history.view(kubelet, "nodes").named(machineOf(kubelet)) === undefined
