/** The properties that are not checked in a run because it does not start their component. */
import type { OptionalComponent } from "#model/events/run.ts"
import { controllers } from "#properties/controllers.ts"
import { properties as kubeProxy } from "#properties/kube-proxy.ts"

/** Returns their ids. */
export const leftOutBy = (disabled: ReadonlyArray<OptionalComponent>): ReadonlySet<string> =>
  new Set(disabled.flatMap((name) => name === "kube-proxy" ? kubeProxy.map(({ id }) => id)
    : [`controller-manager.starts-${name}`, ...controllers[name]!.map(({ id }) => id)]))
