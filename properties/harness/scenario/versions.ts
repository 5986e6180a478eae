/** Reads the manifests of a scenario with `from` or `gitops` as `check -f` reads them. */
import { existsSync } from "node:fs"
import { resolve } from "node:path"
import { decodeAt } from "#harness/files/decode.ts"
import { badInputAt, childOf, type Located } from "#harness/files/documents.ts"
import { applyCommand } from "#harness/manifests/application/apply-command.ts"
import type { Upgrade } from "#harness/manifests/application/plan.ts"
import type { Prepared } from "#harness/manifests/application/prepare.ts"
import { unrenderedText } from "#harness/manifests/release-report.ts"
import { itemsOf, pathAt } from "#harness/scenario/paths.ts"
import { ScenarioFile } from "#harness/scenario/schema.ts"
import { readBoth, upgradedApplication, type VersionFlags } from "#harness/manifests/versions.ts"
import { releaseNamed } from "#harness/manifests/cluster-description/schema.ts"

export interface ScenarioVersions {
  /** Its application is the old version, if there is one. */
  readonly prepared: Prepared
  readonly upgrade: Pick<Upgrade, "helm" | "to"> | undefined
  /** The commands that deploy the current and the old version. */
  readonly apply: string
  readonly oldApply: string | undefined
  /** Why the verdict is at best inconclusive. */
  readonly undecided: ReadonlyArray<string>
}

const pathsAt = (at: Located, key: string, directory: string): ReadonlyArray<string> =>
  itemsOf(childOf(at, key)).map((item) => {
    if (typeof item.value === "string") return pathAt(item, directory)
    throw badInputAt(item, [], 'with "from" or "gitops", the manifests are paths')
  })

const flagsAt = (at: Located, directory: string, settings: typeof ScenarioFile.Type): VersionFlags => {
  const { allow, cluster, from = [], gitops = {}, helmTimeout = 300, namespace, release, set = [] } = settings
  const isRevision = typeof from === "string" && !existsSync(resolve(directory, from))
  const sources = Object.keys(gitops.sources ?? {})
  return {
    filename: pathsAt(at, "manifests", directory),
    values: pathsAt(at, "values", directory),
    from: isRevision ? [from] : pathsAt(at, "from", directory),
    source: sources.map((name) => `${name}=${pathAt(childOf(at, "gitops", "sources", name), directory)}`),
    environment: gitops.environment,
    destination: gitops.destination,
    releases: gitops.releases,
    cluster: typeof cluster === "string" ? pathsAt(at, "cluster", directory)[0] : undefined,
    kubernetes: releaseNamed(settings.kubernetes),
    described: typeof cluster === "string" ? undefined : cluster,
    allow,
    helmTimeout,
    namespace,
    release,
    set,
    properties: undefined,
    allProperties: false,
    only: [],
    skip: []
  }
}

/** Undefined for a scenario without those fields. Rejects with BadInput. */
export const versionsAt = async (
  at: Located,
  directory: string,
  scratch: () => string
): Promise<ScenarioVersions | undefined> => {
  if ((childOf(at, "from").value ?? childOf(at, "gitops").value) === undefined) return undefined
  const settings = decodeAt(ScenarioFile, at)
  const flags = flagsAt(at, directory, settings)
  if (flags.filename.length === 0) throw badInputAt(at, [], "the scenario has no manifests")
  const { helm, old, prepared, releases, to = [], undecided } = await readBoth(flags, scratch)
  if (flags.from.length > 0 && old === undefined) {
    throw badInputAt(at, ["from"], undecided[0] ?? "the old version lacks the manifests, so there is no upgrade")
  }
  const accepted = (releases?.absent ?? [])
    .filter(({ name }) => settings.gitops?.notRendered?.includes(name))
    .map(unrenderedText)
  return {
    prepared: {
      ...prepared,
      ...(old && {
        application: upgradedApplication(old, prepared),
        sources: new Map([...old.sources, ...prepared.sources])
      }),
      notSimulated: [...accepted, ...(releases?.assumptions ?? []), ...prepared.notSimulated]
    },
    upgrade: old && { to, helm },
    apply: applyCommand(prepared.flags.filename, prepared.flags),
    oldApply: old?.apply,
    undecided: undecided.filter((reason) => !accepted.includes(reason))
  }
}
