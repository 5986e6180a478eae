/** Renders a chart with generated values. */
import { execFile } from "node:child_process"
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs"
import { devNull } from "node:os"
import { join, relative } from "node:path"
import { type Combination, valuesOf } from "#properties/harness/modes/manifests/values/setting.ts"
import { BadInput, errorCode } from "#properties/harness/read/files/bad-input.ts"
import { inputLimits } from "#properties/harness/read/files/limits.ts"
import { type RenderOptions, templateArguments, withoutSettings } from "#properties/harness/read/manifests/helm.ts"
import { helmVariables } from "#properties/harness/read/manifests/renderer.ts"
import { allowedBy } from "#properties/harness/read/manifests/allowed.ts"
import { copyChart, withDependencies } from "#properties/harness/read/manifests/dependencies.ts"
import { offlineFlags } from "#properties/harness/read/manifests/remote-schema.ts"

export type Rendering =
  | { readonly type: "rendered"; readonly text: string }
  /** The chart's own `required` or `fail`, or its schema, refused the values. */
  | { readonly type: "discarded" | "crashed"; readonly message: string }

const timeout_ms = 60_000

/** Helm marks the errors that a chart raises on purpose only by these words. */
const refusedByChart = /execution error at \(|error calling (?:fail|required)|meet the specifications of the schema/

const large_bytes = 50_000

/** Large definitions take most of the time of a rendering, and few values concern them. */
const copyWithoutDefinitions = (chart: string, directory: string): string => {
  const copy = mkdtempSync(join(directory, "chart-"))
  const isLarge = (path: string): boolean => {
    if (!/\.ya?ml$/.test(path) || !/^(?:templates|crds)\b/.test(relative(chart, path))) return false
    return statSync(path).size > large_bytes && /^kind: CustomResourceDefinition$/m.test(readFileSync(path, "utf8"))
  }
  copyChart(chart, copy, (path) => !isLarge(path))
  return copy
}

export class Renderings {
  count = 0
  readonly chart: string
  readonly #options: RenderOptions
  readonly #directory: string
  readonly #whole: string
  readonly #small: string

  /** `directory` is private, and holds the files of values. */
  constructor(chart: string, options: RenderOptions, directory: string) {
    this.chart = chart
    this.#directory = directory
    this.#whole = withDependencies(chart, allowedBy(options.allow), () => directory)
    this.#small = copyWithoutDefinitions(this.#whole, directory)
    const offline = allowedBy(options.allow).downloads ? [] : offlineFlags(this.#whole)
    this.#options = { ...options, allow: undefined, flags: [...(options.flags ?? []), ...offline] }
  }

  /** Rejects with BadInput if Helm cannot run. */
  render(combination: Combination): Promise<Rendering> {
    const file = join(this.#directory, `values-${++this.count}.json`)
    writeFileSync(file, JSON.stringify(valuesOf(combination)))
    const copy = combination.some(({ path }) => /crd/i.test(path.join())) ? this.#whole : this.#small
    const args = templateArguments(this.chart, {
      ...this.#options,
      copy,
      values: [...(this.#options.values ?? []), file]
    })
    // Helm runs for a moment only, so collecting its garbage is wasted time.
    const env = { ...process.env, ...helmVariables(this.#directory), KUBECONFIG: devNull, GOGC: "400" }
    return new Promise((resolve, reject) => {
      execFile("helm", args, { env, maxBuffer: inputLimits.wholeFile, timeout: timeout_ms }, (error, text, stderr) => {
        rmSync(file, { force: true })
        if (error === null) return resolve({ type: "rendered", text })
        if (errorCode(error) === "ENOENT")
          return reject(new BadInput({ message: "--vary-values needs helm on the PATH" }))
        const cause = /^Error: (.*?)(?:\n+Use --debug.*)?$/s.exec(
          stderr.slice(Math.max(0, stderr.search(/^Error: /m))).trim()
        )?.[1]
        const message = withoutSettings(cause?.replace(/\s*\n\s*/g, " ") ?? "Helm was ended", this.#options)
        resolve({ type: cause === undefined || refusedByChart.test(cause) ? "discarded" : "crashed", message })
      })
    })
  }
}
