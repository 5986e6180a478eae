/** Lets a saved counterexample tell whether the user has changed the manifests or the cluster since it was found. */
import { createHash } from "node:crypto"
import type { ScriptObject, Step } from "#model/events/steps.ts"
import type { Topology } from "#harness/generate/run-input.ts"

interface Deployed {
  readonly objects: ReadonlyArray<ScriptObject>
  readonly topology?: Pick<Topology, "workers">
}

const digestLength = 16

const withSortedKeys = (_key: string, value: unknown): unknown => {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value
  return Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)))
}

/** Secrets are left out, because a chart may generate their values, and a run may replace them by stand-ins. */
export const manifestsDigestOf = ({ objects, topology }: Deployed, steps: ReadonlyArray<Step>): string => {
  const applied = steps.flatMap((step) => (step.type === "apply" ? (step.objects ?? []) : []))
  const texts = [...objects, ...applied, ...(topology?.workers ?? [])]
    .filter((part) => !("kind" in part && part.kind === "Secret"))
    .map((part) => JSON.stringify(part, withSortedKeys))
  const hash = createHash("sha256").update(texts.toSorted().join("\n"))
  return `sha256:${hash.digest("hex").slice(0, digestLength)}`
}
