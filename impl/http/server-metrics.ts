/**
 * The API server's own metrics, in Prometheus' text format.
 *
 * Source: component-base metrics/prometheus/version/metrics.go, v1.36.
 * Deviates: /metrics has only kubernetes_build_info. No property sees this, because it changes only a response to a
 * read.
 */
import type { Call, Reply } from "#impl/http/call.ts"
import { serverVersion } from "#impl/http/discovery.ts"

const name = "kubernetes_build_info"

/** Returns undefined for any other path. */
export const serverMetricsAt = ({ backend, path }: Call): Reply | undefined => {
  if (path !== "/metrics") return undefined
  const { buildDate, compiler, gitCommit, gitTreeState, gitVersion, goVersion, major, minor, platform } = serverVersion(
    backend.release
  )
  const labels = Object.entries({
    build_date: buildDate,
    compiler,
    git_commit: gitCommit,
    git_tree_state: gitTreeState,
    git_version: gitVersion,
    go_version: goVersion,
    major,
    minor,
    platform
  }).map(([label, value]) => `${label}="${value}"`)
  return { text: [`# TYPE ${name} gauge\n${name}{${labels.join(",")}} 1\n`], mediaType: "text/plain; version=0.0.4" }
}
