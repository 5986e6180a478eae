/**
 * NodeName: a pod with spec.nodeName fits only that node. Source: plugins/nodename, v1.36. The plugin has no queueing
 * hint, because such a pod is already bound and never enters the queue.
 */
import { type Plugin, rejection } from "#impl/scheduler/framework.ts"

const nameMismatch = rejection("node(s) didn't match the requested node name", true)

export const nodeName: Plugin = {
  name: "NodeName",
  filter: ({ pod: { spec: { nodeName: requestedName = "" } } }) => requestedName === "" ? undefined
    : ({ name }) => name === requestedName ? undefined : nameMismatch
}
