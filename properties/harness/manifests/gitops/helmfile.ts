/** Reads the releases of a helmfile with the user's helmfile, and renders each with its values. */
import { spawnSync } from "node:child_process"
import { existsSync, readdirSync, realpathSync, statSync, writeFileSync } from "node:fs"
import { devNull } from "node:os"
import { basename, dirname, join, relative, resolve } from "node:path"
import { fieldOf } from "#harness/objects/demand.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { parseDocuments } from "#harness/files/documents.ts"
import { type ChartRelease, renderLocalChart, renderRemoteChart } from "#harness/manifests/gitops/chart.ts"
import { commandKey, secretReader } from "#harness/manifests/gitops/helmfile-guard.ts"
import {
  type Context,
  type Declared,
  deployedWith,
  type GitOpsOptions,
  inNamespace,
  listAt,
  type Manifests,
  releaseName,
  textAt
} from "#harness/manifests/gitops/release.ts"
import { isChart } from "#harness/manifests/render/helm.ts"
import { type Manifest, objectsIn } from "#harness/manifests/render/manifest.ts"
import { helmVariables, outputOf, withScratch } from "#harness/manifests/render/renderer.ts"

/** The apiVersion of the objects that stand for a helmfile and its releases. They are never applied. */
export const helmfileVersion = "helmfile.plimsoll.invalid/v1"

export const isHelmfile = (path: string): boolean => /^helmfile\.(?:d|ya?ml(?:\.gotmpl)?)$/.test(basename(path))

export const helmfileIn = (directory: string): string | undefined =>
  readdirSync(directory)
    .toSorted()
    .toReversed()
    .map((name) => join(directory, name))
    .find(isHelmfile)

export const helmfileDeclaration = (path: string): Manifest => {
  const object = { apiVersion: helmfileVersion, kind: "Helmfile", metadata: { name: basename(path) } }
  return { object, file: path, line: 1, lineOf: () => 1 }
}

/** A Helm that tells its version and does nothing else, so that helmfile can neither download nor decrypt. */
const inertHelm = '#!/bin/sh\n[ "$1" = version ] && exec helm "$@"\necho "helm $1 needs --allow commands" >&2\nexit 1\n'

const commonArguments = (path: string, { environment }: GitOpsOptions): ReadonlyArray<string> => [
  `--file=${resolve(path)}`,
  ...(environment === undefined ? [] : [`--environment=${environment}`])
]

/** With --allow commands, helmfile gets the user's plugins and repositories, as it does in a shell. */
const ownHelm = (): NodeJS.ProcessEnv =>
  Object.fromEntries(
    ["CACHE_HOME", "CONFIG_HOME", "DATA_HOME", "PLUGINS"].map((name) => [`HELM_${name}`, process.env[`HELM_${name}`]])
  )

const run = (path: string, args: ReadonlyArray<string>, variables: NodeJS.ProcessEnv): string => {
  const text = outputOf("helmfile", args, path, variables)
  if (text !== undefined) return text
  throw new BadInput({ message: "helmfile is not on the PATH; install it, or pipe helmfile template to -f -" })
}

const stateText = (path: string, context: Context): string =>
  withScratch((scratch) => {
    const build = ["build", "--embed-values"]
    if (context.allowed?.commands === true) return run(path, [...commonArguments(path, context), ...build], ownHelm())
    const refusal = (cause: string): BadInput => new BadInput({ message: `${cause}; --allow commands permits that` })
    const reader = secretReader(path)
    if (reader !== undefined) throw refusal(`${relative(".", reader)} fetches a secret`)
    const helm = join(scratch, "helm")
    writeFileSync(helm, inertHelm, { mode: 0o700 })
    const args = [...commonArguments(path, context), `--helm-binary=${helm}`, `--kustomize-binary=${helm}`]
    const variables = {
      HELMFILE_DISABLE_INSECURE_FEATURES: "true",
      HELMFILE_DISABLE_HOOKS: "true",
      HELMFILE_CACHE_HOME: scratch
    }
    const list = [...args, "list", "--skip-charts", "--allow-no-matching-release"]
    try {
      run(path, list, variables)
    } catch (error) {
      if (!(error instanceof BadInput) || !/DISABLE_INSECURE_FEATURES/.test(error.message)) throw error
      throw refusal(error.message)
    }
    const env = { ...process.env, ...helmVariables(scratch), ...variables, KUBECONFIG: devNull }
    const logged = spawnSync("helmfile", [...list, "--debug"], {
      env,
      encoding: "utf8",
      maxBuffer: Infinity,
      timeout: 60_000
    })
    const key = logged.status === 0 ? commandKey(path, logged.stderr) : "settings that cannot be read"
    if (key !== undefined) throw refusal(`it has ${key}, which run commands`)
    return run(path, [...args, ...build], variables)
  })

/** One object for each release that is to be installed. Its spec has the release's fields. */
const releasesOf = ({ file: path }: Manifest, context: Context): Manifests => {
  const home = statSync(path).isDirectory() ? path : dirname(path)
  context.claim(path)
  const declared = stateText(path, context)
    .split(/^(?=---\n# +Source: )/m)
    .flatMap((part) => {
      const state = parseDocuments(part, `the state of ${path}`)[0]?.value
      const source = /^# +Source: (.+)/m.exec(part)?.[1]
      const file = source && existsSync(source) ? join(home, relative(realpathSync(home), realpathSync(source))) : path
      return listAt(state, "releases").map((release) => ({ file, spec: specOf(release, state, context) }))
    })
  // Releases of one name may go to several clusters.
  const hasSeveral = new Set(declared.map(({ spec }) => textAt(spec, "kubeContext"))).size > 1
  return declared.map(({ file, spec }) => {
    const cluster = hasSeveral ? textAt(spec, "kubeContext") : undefined
    const metadata = {
      name: nameIn(textAt(spec, "name") ?? "", cluster),
      namespace: textAt(spec, "namespace") ?? "default"
    }
    const object = { apiVersion: helmfileVersion, kind: "Release", metadata, spec }
    return { object, file, line: 1, lineOf: () => 1, kustomization: path }
  })
}

const nameIn = (name: string, cluster: string | undefined): string => (cluster ? `${name} in ${cluster}` : name)

/** The release's fields, with those of the helmfile that apply to it. */
const specOf = (release: unknown, state: unknown, { environment = "default" }: Context): object => {
  const { chartPath: _chartPath, ...own } = Object(release)
  const defaults = Object.entries(fieldOf(state, "helmDefaults") ?? {}).filter(([, value]) => value)
  const { apiVersions, environments, kubeContext, kubeVersion, repositories } = Object(state)
  return {
    apiVersions,
    kubeVersion,
    createNamespace: fieldOf(state, "helmDefaults.createNamespace"),
    ...Object.fromEntries(defaults),
    ...own,
    repositories,
    installed: own.installed !== false && isEnabled(release, state),
    kubeContext:
      kubeContext ??
      own.kubeContext ??
      environments?.[environment]?.kubeContext ??
      textAt(state, "helmDefaults.kubeContext")
  }
}

const isEnabled = (release: unknown, state: unknown): boolean => {
  const condition = textAt(release, "condition")
  return condition === undefined || fieldOf(state, `renderedvalues.${condition}`) === true
}

export const helmfile = (declaration: Manifest): Declared => ({
  dependsOn: [],
  namespace: undefined,
  isList: true,
  render: (context) => releasesOf(declaration, context)
})

/** Only helmfile itself can render a release with one of these. */
const ownKeys = [
  "postRenderer",
  "secrets",
  "jsonPatches",
  "strategicMergePatches",
  "transformers",
  "dependencies",
  "forceNamespace",
  "hooks"
]

const setFlags = (spec: unknown, directory: string): ReadonlyArray<string> =>
  Object.entries({ set: "--set", setString: "--set-string" }).flatMap(([key, flag]) =>
    listAt(spec, key).map((entry) => {
      const escaped = (value: unknown): string => String(value).replace(/[,{}]/g, "\\$&")
      const [name, file] = [textAt(entry, "name"), textAt(entry, "file")]
      if (file !== undefined) return `--set-file=${name}=${join(directory, file)}`
      const items = listAt(entry, "values")
      const value = items.length > 0 ? `{${items.map(escaped).join()}}` : escaped(textAt(entry, "value") ?? "")
      return `${flag}=${name}=${value}`
    })
  )

const inertArgument =
  /^--(?:atomic|cleanup-on-fail|create-namespace|debug|history-max|timeout|wait|wait-for-jobs)(?:=|$)/

/** The arguments that helmfile passes to each `helm upgrade`, each with its value. */
const argumentsOf = (spec: unknown): ReadonlyArray<string> =>
  [...listAt(spec, "args"), ...listAt(spec, "syncArgs")]
    .join(" ")
    .split(/(?:^|\s+)(?=-)/)
    .filter((argument) => argument !== "")
    .map((argument) => argument.trim().replace(/^([\w-]+)\s+/, "$1="))

const helmFlags = (spec: unknown, context: Context): ReadonlyArray<string> => {
  const given = argumentsOf(spec).filter((argument) => !inertArgument.test(argument))
  const isSetting = (argument: string): boolean => /^--set(?:-string)?=/.test(argument)
  const unknown = given.find((argument) => !isSetting(argument))?.split("=")[0]
  if (unknown !== undefined)
    context.refuse(`Plimsoll does not know the argument ${unknown}; pipe helmfile template to -f -`)
  return [
    ...given.filter(isSetting),
    ...listAt(spec, "apiVersions").map((version) => `--api-versions=${String(version)}`),
    ...(fieldOf(spec, "skipSchemaValidation") === true ? ["--skip-schema-validation"] : [])
  ]
}

/** Helm 4 applies on the server by default, and Helm 3 cannot. */
const isOnServer = (spec: unknown): boolean => {
  const choice = textAt(spec, "serverSide") ?? "auto"
  if (choice !== "auto") return choice === "true"
  return outputOf("helm", ["version", "--short"], "its version")?.startsWith("v3") !== true
}

const deployedByHelm = (manifests: Manifests, spec: unknown): Manifests => {
  const isSet = (key: string, flag: string): boolean => fieldOf(spec, key) === true || argumentsOf(spec).includes(flag)
  const waits = isSet("wait", "--wait") || isSet("atomic", "--atomic") || fieldOf(spec, "rollbackOnFailure") === true
  const onClient = fieldOf(spec, "force") === true ? "replace" : undefined
  const method = onClient ?? (isOnServer(spec) ? "server-side" : undefined)
  return deployedWith(manifests, ({ object }) => ({
    tool: "Helm",
    method,
    respectsManagers: fieldOf(spec, "forceConflicts") !== true,
    waitsIn: waits && (object.kind !== "Job" || isSet("waitForJobs", "--wait-for-jobs")) ? ["install", "upgrade"] : []
  }))
}

const renderedByHelmfile = (declaration: Manifest, cause: string, context: Context): Manifests => {
  const { file, kustomization: path = file, object } = declaration
  if (context.allowed?.commands !== true) throw new BadInput({ message: `${cause}; --allow commands permits that` })
  const inOwnNamespace = textAt(object, "spec.namespace") ? `,namespace=${object.metadata.namespace}` : ""
  const selector = `name=${textAt(object, "spec.name")}${inOwnNamespace}`
  const offline = context.allowed.downloads ? [] : ["--skip-deps"]
  const args = [...commonArguments(path, context), `--selector=${selector}`, "template", "--include-crds", ...offline]
  const manifests = parseDocuments(run(path, args, ownHelm()), `the output of ${path}`, "kubectl").flatMap(objectsIn)
  return inNamespace(
    manifests.map((manifest) => ({ ...declaration, object: manifest.object, chart: path })),
    object.metadata.namespace
  )
}

const render = (declaration: Manifest, context: Context): Manifests => {
  const { metadata, spec } = declaration.object
  const directory = dirname(declaration.file)
  const chart = textAt(spec, "chart") ?? textAt(spec, "directory") ?? ""
  const local = chart.startsWith("/") ? chart : join(directory, chart)
  if (existsSync(local)) context.claim(local)
  const key = ownKeys.find((name) => listAt(spec, name).length > 0)
  if (key !== undefined) return renderedByHelmfile(declaration, `it has ${key}, which only helmfile can apply`, context)
  if (existsSync(local) && !isChart(local)) return renderedByHelmfile(declaration, `${local} is no Helm chart`, context)
  const values = listAt(spec, "values").map(Object)
  const given: ChartRelease = {
    release: textAt(spec, "name") ?? "",
    namespace: metadata.namespace!,
    values,
    flags: [...setFlags(spec, directory), ...helmFlags(spec, context)],
    kubeVersion: textAt(spec, "kubeVersion"),
    skipsDefinitions: fieldOf(spec, "skipCRDs") === true,
    definitionSettings: { tool: "Helm", method: "if-absent" }
  }
  if (existsSync(local)) return renderLocalChart(local, given, context)
  const [name, ...rest] = chart.split("/")
  const repository = listAt(spec, "repositories").find((entry) => textAt(entry, "name") === name)
  const address = textAt(repository, "url")
  const url = fieldOf(repository, "oci") === true && !address?.includes("://") ? `oci://${address}` : address
  const remote = chart.startsWith("oci://") ? { url: chart, chart: "" } : { url, name, chart: rest.join("/") }
  return renderRemoteChart({ ...remote, version: textAt(spec, "version") }, given, declaration, context)
}

export const helmfileRelease = (declaration: Manifest): Declared => {
  const { metadata, spec } = declaration.object
  const cluster = textAt(spec, "kubeContext")
  const hasSeveral = metadata.name !== textAt(spec, "name")
  return {
    dependsOn: listAt(spec, "needs").map((need) => {
      const [name = "", namespace = metadata.namespace!, ...context] = String(need).split("/").toReversed()
      const other = context.toReversed().join("/") || cluster
      return releaseName("Release", namespace || "default", nameIn(name, hasSeveral ? other : undefined))
    }),
    cluster,
    isDisabled: fieldOf(spec, "installed") === false,
    namespace: metadata.namespace,
    createsNamespace: fieldOf(spec, "createNamespace") !== false,
    render: (context) => deployedByHelm(render(declaration, context), spec)
  }
}
