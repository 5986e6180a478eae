/** Mistakes in the functions behind the rules. Each misleads a guard, the due work and the candidates together. */
import { readFileSync } from "node:fs"
import { registerHooks } from "node:module"

export interface BrokenFunction {
  readonly name: string
  /** Relative to model/. */
  readonly file: string
  /** An expression that occurs once in the file. */
  readonly right: string
  readonly wrong: string
  /** The built-in scope that must notice it. */
  readonly scope: string
}

export const brokenFunctions: ReadonlyArray<BrokenFunction> = [
  {
    name: "surge-too-high",
    file: "controllers/deployment/sizes.ts",
    right: "replicas + surgeOf(deployment) - requested(sets)",
    wrong: "replicas + surgeOf(deployment) + 1 - requested(sets)",
    scope: "deployment-surge"
  },
  {
    name: "availability-too-low",
    file: "controllers/deployment/sizes.ts",
    right: "deployment.spec.replicas - maxUnavailableOf(deployment)",
    wrong: "deployment.spec.replicas - 1 - maxUnavailableOf(deployment)",
    scope: "deployment-surge"
  },
  {
    name: "recreate-keeps-old-pods",
    file: "controllers/deployment/sizes.ts",
    right: "!isRolling(deployment) && old.length > 0",
    wrong: "false",
    scope: "deployment-recreate"
  },
  {
    name: "recreate-ignores-terminating-pods",
    file: "controllers/deployment/set-rules.ts",
    right: "withPods.includes(set.metadata.uid)",
    wrong: "false",
    scope: "deployment-recreate"
  },
  {
    name: "own-request-ignored",
    file: "scheduler/fit.ts",
    right: "amount + (used.get(resource) ?? 0)",
    wrong: "used.get(resource) ?? 0",
    scope: "node-capacity"
  },
  {
    name: "taints-ignored",
    file: "scheduler/fit.ts",
    right: 'effect !== "PreferNoSchedule"',
    wrong: "false",
    scope: "taints"
  },
  {
    name: "skew-too-high",
    file: "scheduler/inter-pod-constraints.ts",
    right: "one.maxSkew",
    wrong: "one.maxSkew + 1",
    scope: "topology-spread"
  },
  {
    name: "daemon-set-deletes-too-many",
    file: "controllers/daemon-set/summary.ts",
    right: "maxUnavailable - count(isUnavailable)",
    wrong: "maxUnavailable + 1 - count(isUnavailable)",
    scope: "daemon-set-selector"
  },
  {
    name: "budget-counts-terminating-pods",
    file: "controllers/disruption/decision.ts",
    right: "isReady(pod) && !hasDeletionTimestamp(pod)",
    wrong: "isReady(pod)",
    scope: "disruption-budget"
  },
  {
    name: "terminating-endpoint-ready",
    file: "controllers/endpoint-slice/endpoints.ts",
    right: "serving && !terminating",
    wrong: "serving",
    scope: "terminating-endpoints"
  },
  {
    name: "partition-ignored",
    file: "controllers/stateful-set/rules.ts",
    right: "ordinal >= view.start + view.keptAtCurrent",
    wrong: "true",
    scope: "stateful-set-partition"
  }
]

/** Turns one mistake on, and the others off. */
export const breakFunction = (name: string | undefined): void => {
  Object.assign(globalThis, { brokenFunction: name })
}

/** Must be called before model/ is imported. Throws an Error if a file no longer has its expression. */
export const loadBrokenFunctions = (): void => {
  const sources = new Map<string, string>()
  for (const { file, name, right, wrong } of brokenFunctions) {
    const url = import.meta.resolve(`#model/${file}`)
    const parts = (sources.get(url) ?? readFileSync(new URL(url), "utf8")).split(right)
    if (parts.length !== 2) throw new Error(`model/${file} has "${right}" ${parts.length - 1} times, expected once`)
    sources.set(url, parts.join(`(globalThis.brokenFunction === "${name}" ? ${wrong} : ${right})`))
  }
  registerHooks({
    load: (url, context, next) => {
      const source = sources.get(url)
      return source === undefined ? next(url, context) : { format: "module-typescript", source, shortCircuit: true }
    }
  })
}
