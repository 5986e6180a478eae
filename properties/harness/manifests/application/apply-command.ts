/** The shell command that deploys the user's files, charts and kustomizations. */
import { inputPath } from "#harness/manifests/render.ts"
import { type ChartOptions, defaultRelease, isChart } from "#harness/manifests/render/helm.ts"
import { kustomizationIn } from "#harness/manifests/render/kustomize.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"
import { shellWord } from "#harness/shell-word.ts"

/** `named` gives the name under which a path is shown. */
export const applyCommand = (
  given: ReadonlyArray<string>,
  {
    namespace = "default",
    release = defaultRelease,
    set = [],
    values = [],
    hasReleases
  }: ChartOptions & { readonly hasReleases?: boolean },
  named: (path: string) => string = (path) => path
): string => {
  const paths = [...new Set(given.map(inputPath))]
  if (hasReleases === true) return `deploy the releases of ${paths.map(named).map(shellWord).join(" ")}`
  const charts = paths.filter(isChart)
  const kustomizations = paths.filter((path) => !charts.includes(path) && kustomizationIn(path) !== undefined)
  const files = paths.filter((path) => !charts.includes(path) && !kustomizations.includes(path))
  const chartFlags = [
    ...(namespace === "default" ? [] : ["-n", namespace]),
    ...values.flatMap((file) => ["--values", named(file)]),
    ...set.flatMap((pair) => ["--set", knownSecrets.mask(pair)])
  ]
  const commands = [
    ...(files.length > 0 || paths.length === 0
      ? [["kubectl", "apply", ...files.flatMap((file) => ["-f", named(file)])]]
      : []),
    ...kustomizations.map((path) => ["kubectl", "apply", "-k", named(path)]),
    ...charts.map((path) => ["helm", "upgrade", "--install", release, named(path), ...chartFlags])
  ]
  return commands.map((words) => words.map(shellWord).join(" ")).join(" && ")
}
