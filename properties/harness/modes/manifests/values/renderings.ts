/** Renders a chart with generated values. */
import { execFile } from "node:child_process"
import { mkdtempSync, readFileSync, statSync } from "node:fs"
import { devNull } from "node:os"
import { join, relative } from "node:path"
import { type HelmFailure, helmFailureOf } from "#harness/modes/manifests/values/helm-failure.ts"
import { type Combination, valuesOf } from "#harness/modes/manifests/values/setting.ts"
import { BadInput, errorCode } from "#harness/files/bad-input.ts"
import { inputLimits } from "#harness/files/limits.ts"
import { allowedBy } from "#harness/manifests/render/allowed.ts"
import { copyChart, withDependencies } from "#harness/manifests/render/dependencies.ts"
import { type RenderOptions, templateArguments, withoutSettings } from "#harness/manifests/render/helm.ts"
import { withPinnedFunctions } from "#harness/manifests/render/pinned-functions.ts"
import { offlineFlags } from "#harness/manifests/render/remote-schema.ts"
import { helmVariables } from "#harness/manifests/render/renderer.ts"

export type Rendering = { readonly type: "rendered"; readonly text: string } | HelmFailure

const timeout_ms = 60_000
const large_bytes = 50_000
/** A combination with more settings is rendered without the large definitions, whatever it sets. */
const narrow_max = 6
/** Shrinking and comparing render the same few values again and again. */
const remembered_max = 256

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
  readonly chart: string
  /** Present if random text got stand-ins. It renders the chart without them. */
  readonly original: Renderings | undefined
  readonly #options: RenderOptions
  readonly #directory: string
  readonly #whole: string
  readonly #small: string
  /** By the JSON of their values, the most recently used last. */
  readonly #remembered = new Map<string, Promise<Rendering>>()

  /** `scratch` is a private directory. `copy` is the chart with its dependencies, to be rendered as it is. */
  constructor(chart: string, options: RenderOptions, scratch: string, copy?: string) {
    const directory = mkdtempSync(join(scratch, "renderings-"))
    const allowed = allowedBy(options.allow)
    const complete = copy ?? withDependencies(chart, allowed, () => directory)
    this.chart = chart
    this.#directory = directory
    this.#whole = copy ?? withPinnedFunctions(complete, { pinsText: true }, () => directory)
    this.#small = copyWithoutDefinitions(this.#whole, directory)
    this.original = this.#whole === complete ? undefined : new Renderings(chart, options, directory, complete)
    const offline = allowed.downloads ? [] : offlineFlags(this.#whole)
    this.#options = { ...options, allow: undefined, flags: [...(options.flags ?? []), ...offline] }
  }

  /** Rejects with BadInput if Helm cannot run. */
  render(combination: Combination): Promise<Rendering> {
    const values = JSON.stringify(valuesOf(combination))
    const needsDefinitions =
      combination.length <= narrow_max && combination.some(({ path }) => /crd/i.test(path.join()))
    const key = `${needsDefinitions} ${values}`
    const rendering = this.#remembered.get(key) ?? this.#run(values, needsDefinitions ? this.#whole : this.#small)
    this.#remembered.delete(key)
    this.#remembered.set(key, rendering)
    if (this.#remembered.size > remembered_max) this.#remembered.delete(this.#remembered.keys().next().value!)
    return rendering
  }

  #run(valuesText: string, copy: string): Promise<Rendering> {
    const values = [...(this.#options.values ?? []), "-"]
    const args = templateArguments(this.chart, { ...this.#options, copy, values })
    // Helm runs for a moment only, so collecting its garbage is wasted time.
    const env = { ...process.env, ...helmVariables(this.#directory), KUBECONFIG: devNull, GOGC: "400" }
    const limits = { maxBuffer: inputLimits.wholeFile, timeout: timeout_ms }
    return new Promise((resolve, reject) => {
      const helm = execFile("helm", args, { env, ...limits }, (error, text, stderr) => {
        if (error === null) resolve({ type: "rendered", text })
        else if (errorCode(error) === "ENOENT")
          reject(new BadInput({ message: "--vary-values needs helm on the PATH" }))
        else resolve(helmFailureOf(stderr, (message) => withoutSettings(message, this.#options)))
      })
      // The callback reports a Helm that ends before it has read its input.
      helm.stdin?.on("error", () => {}).end(valuesText)
    })
  }
}
