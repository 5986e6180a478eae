/** Turns the input of `check -f`, and that of --from, into the applications that its runs deploy. */
import type { Upgrade } from "#harness/manifests/application/plan.ts"
import {
  type Application,
  prepare,
  type Prepared,
  type PrepareOptions
} from "#harness/manifests/application/prepare.ts"
import { withStandIns } from "#harness/manifests/application/secrets.ts"
import { upgradeStep } from "#harness/manifests/application/upgrade-steps.ts"
import { withAssumedObjects } from "#harness/manifests/assumed-objects.ts"
import { type FieldUse, isStricter } from "#harness/manifests/fields/uses.ts"
import { sourceOf } from "#harness/manifests/sources.ts"
import type { ManifestsFlags } from "#harness/manifests/flags.ts"
import { ChartRenderer, chartVersion, installed } from "#harness/manifests/helm/chart-input.ts"
import type { ChartVersion, HelmSettings } from "#harness/manifests/helm/deploy.ts"
import { type OldPaths, type OldVersion, withOldPaths } from "#harness/manifests/old-version.ts"
import { type Input, type InputFlags, readInput, withInput } from "#harness/manifests/read-application.ts"
import { readSettings } from "#harness/manifests/settings.ts"
import { applyCommand } from "#harness/manifests/application/apply-command.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"
import { RandomValues } from "#harness/manifests/render/random-values.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import type { Origin } from "#harness/scenario/write.ts"
import { StandIns } from "#harness/secrets/stand-ins.ts"
import type { StepOf } from "#model/events/steps.ts"
import { join, resolve, sep } from "node:path"
import { selectedManifests, selectionOf } from "#harness/manifests/changed-releases.ts"
import { aboutReleases, type ReleaseCounts, unrenderedText } from "#harness/manifests/release-report.ts"
import { readRepository, type Repository } from "#harness/manifests/gitops.ts"
import { orderedManifests } from "#harness/manifests/gitops/order.ts"
import type { GitOpsOptions, Release } from "#harness/manifests/gitops/release.ts"
import { parseSources } from "#harness/manifests/gitops/sources.ts"
import { allowedBy } from "#harness/manifests/render/allowed.ts"
import { withTemporaryDirectory } from "#harness/processes/temporary-directory.ts"

type Manifests = ReadonlyArray<Manifest>
type Preparing = (manifests: Manifests, options: Pick<PrepareOptions, "later">) => Prepared

export interface Versions {
  readonly prepared: Prepared & Origin
  readonly old: OldVersion | undefined
  readonly upgrade?: Upgrade
  /** Why a part of the input could not be checked. */
  readonly undecided: ReadonlyArray<string>
  /** Present for a GitOps repository. */
  readonly releases?: ReleaseCounts | undefined
}

interface Read extends Input {
  readonly renderer: ChartRenderer
  /** Present if Helm is to deploy it. */
  readonly chart: string | undefined
  readonly repository: Repository
}

interface Settings extends HelmSettings, GitOpsOptions {
  readonly releases: VersionFlags["releases"]
}

type ReadingFlag = "allow" | "destination" | "environment" | "from" | "helmTimeout" | "set" | "source" | "values"

export type VersionFlags = InputFlags &
  Pick<ManifestsFlags, ReadingFlag> & {
    /** The releases to deploy, with their users and what they need (default: all, or those that changed). */
    readonly releases?: ReadonlyArray<string> | undefined
  }

/** Helm deploys a chart only if it is the one chart, and no release of a GitOps tool is declared. */
const read = (flags: InputFlags, settings: Settings): Read => {
  let renderer!: ChartRenderer
  let repository!: Repository
  const input = readInput(flags, (paths, onNote, options) => {
    renderer = new ChartRenderer({ ...flags, kubernetes: options.kubernetes }, settings)
    repository = readRepository(paths, onNote, { ...options, ...settings, render: renderer.render })
    return orderedManifests(repository.roots, repository.releases)
  })
  const [chart, second] = renderer.charts
  const { releases } = repository
  if (releases.length > 0) {
    renderer.refuseProblem((path) => !releases.some(({ paths }) => paths.includes(resolve(path))))
    return { ...input, flags: { ...input.flags, hasReleases: true }, renderer, repository, chart: undefined }
  }
  if (second === undefined) return { ...input, renderer, repository, chart }
  renderer.refuseProblem()
  const note = "the charts were rendered and applied without Helm, because they would share one release"
  return { ...input, renderer, repository, chart: undefined, notes: [...input.notes, note] }
}

const preparing =
  ({ cluster, flags, repository }: Read): Preparing =>
  (manifests, { later = [] }) => {
    const options = { namespace: flags.namespace, cluster, later }
    return withAssumedObjects(prepare(manifests, options), repository, options)
  }

/** `prepare` adds no object that a later step applies, but the old version needs its platform from the start. */
const platformOf = (old: Prepared, next: ReadonlyArray<ManifestObject>): Manifests =>
  old.application.objects.flatMap((object): Manifests => {
    const subject = subjectOf(object)
    if (old.sources.has(subject)) return []
    const successor = next.find((candidate) => subjectOf(candidate) === subject)
    // The parameters of a class cannot change.
    const first = object.kind === "StorageClass" && successor ? successor : (object as ManifestObject)
    return [{ object: first, file: "the platform", line: 1, lineOf: () => 1 }]
  })

/** The cluster also has the capacity and the kinds that the new version needs. */
const preparingBefore =
  (input: Read, next: ReadonlyArray<ManifestObject>): Preparing =>
  (manifests, { later = [] }) => {
    const old = preparing(input)(manifests, { later })
    const { application } = preparing(input)([...platformOf(old, next), ...manifests], { later: [...later, ...next] })
    return { ...old, application }
  }

const versionOf = (input: Read, how = preparing(input)): ChartVersion | undefined =>
  input.chart === undefined
    ? undefined
    : chartVersion(input.chart, { ...input.flags, copy: input.renderer.copy }, input.manifests, how)

const deployed = async (input: Read, settings: HelmSettings): Promise<Prepared & Origin> => {
  const version = versionOf(input)
  if (version === undefined) return withInput(preparing(input)(input.manifests, {}), input)
  const { manifests, prepared } = await installed(version, undefined, input.renderer, settings)
  if (manifests.length === 0) throw new BadInput({ message: `found no Kubernetes object in ${version.chart}` })
  return withInput(prepared, { ...input, manifests })
}

type Upgraded = { readonly old: OldVersion } & Pick<Upgrade, "helm" | "to">

/** Helm upgrades only from a chart to a chart. Otherwise the old version is rendered, and so is the upgrade. */
const upgraded = async (
  input: Read,
  next: Read,
  current: Prepared,
  paths: OldPaths,
  settings: HelmSettings
): Promise<Upgraded> => {
  const to = current.application.objects as ReadonlyArray<ManifestObject>
  const how = preparingBefore(input, to)
  const version = versionOf(input, how)
  const nextVersion = versionOf(next)
  if (version !== undefined && nextVersion === undefined) input.renderer.refuseProblem()
  const { manifests, prepared, upgrade } =
    version && nextVersion
      ? await installed(version, nextVersion, input.renderer, settings)
      : { manifests: input.manifests, prepared: how(input.manifests, {}), upgrade: undefined }
  const platform = platformOf(prepared, to)
  const sources = new Map(
    [...prepared.sources].map(([subject, manifest]) => [subject, { ...manifest, file: paths.named(manifest.file) }])
  )
  const old = {
    ...withInput({ ...prepared, sources }, { ...input, manifests: [...platform, ...manifests] }),
    notes: paths.notes,
    from: paths.from,
    apply: applyCommand(input.flags.filename, input.flags, paths.named)
  }
  return { old, to: upgrade?.objects ?? to, helm: upgrade?.helm }
}

/** An old version that an absent submodule may have broken is left out. */
const readOld = (
  current: Read,
  paths: OldPaths,
  settings: Settings
): { readonly old?: Read } & Pick<Versions, "undecided"> => {
  if (paths.flags === undefined) return { undecided: paths.undecided }
  const absent = paths.checkout?.absentSubmodules ?? []
  const reason = paths.named(
    `the upgrade was not checked: git lacks the old commit of the submodule ${absent.join(", ")}`
  )
  const { filename = [] } = paths.flags
  if (absent.some((submodule) => filename.some((path) => `${submodule}${sep}`.startsWith(join(path, sep))))) {
    return { undecided: [reason] }
  }
  try {
    return { old: read({ ...current.flags, ...paths.flags }, settings), undecided: [] }
  } catch (error) {
    if (error instanceof BadInput && absent.length > 0) return { undecided: [reason] }
    throw error
  }
}

export type Both = Omit<Versions, "old" | "upgrade"> & Partial<Upgraded>

const alone = async (input: Read, settings: Settings): Promise<Both> => {
  const { cluster, repository } = input
  const selection = settings.releases && selectionOf(repository, repository, cluster, settings.releases)
  const selected = selection === undefined ? input : { ...input, manifests: selectedManifests(repository, selection) }
  return { prepared: await deployed(selected, settings), ...aboutReleases(repository.releases, selection) }
}

const withOld = async (input: Read, old: Read, paths: OldPaths, settings: Settings): Promise<Both> => {
  if (input.repository.releases.length === 0 || old.repository.releases.length === 0) {
    const current = await alone(input, settings)
    return { ...current, ...(await upgraded(old, input, current.prepared, paths, settings)) }
  }
  const selection = selectionOf(old.repository, input.repository, input.cluster, settings.releases)
  const selected = (version: Read): Read => ({
    ...version,
    manifests: selectedManifests(version.repository, selection)
  })
  const prepared = await deployed(selected(input), settings)
  const about = aboutReleases(input.repository.releases, selection)
  const isRendered = ({ name }: Release): boolean =>
    input.repository.releases.some((release) => release.name === name && release.unrendered === undefined)
  const ofOld = aboutReleases(old.repository.releases.filter(isRendered), selection).releases?.unrendered ?? []
  // The objects of a release that only the old version renders are not pruned, because they may still exist.
  const isLost = ({ name }: Release): boolean =>
    input.repository.releases.some((release) => release.name === name && release.unrendered !== undefined)
  const releases = old.repository.releases.map((release) =>
    isLost(release) ? { ...release, manifests: [], unrendered: "" } : release
  )
  const before = selected({ ...old, repository: { ...old.repository, releases } })
  const undecided = [
    ...about.undecided,
    ...ofOld.map((release) => paths.named(`in the old version, ${unrenderedText(release)}`))
  ]
  return { prepared, ...about, undecided, ...(await upgraded(before, input, prepared, paths, settings)) }
}

/** Their Secrets keep their values. Rejects with BadInput. */
export const readBoth = async (flags: VersionFlags, scratch: () => string): Promise<Both> => {
  const settings: Settings = {
    random: new RandomValues(),
    scratch,
    timeout_ms: flags.helmTimeout * 1000,
    allowed: flags.allow === undefined ? undefined : allowedBy(flags.allow),
    sources: parseSources(flags.source),
    environment: flags.environment,
    destination: flags.destination,
    base: flags.from[0],
    releases: flags.releases
  }
  const input = read(flags, settings)
  if (flags.values.length + flags.set.length > 0 && input.renderer.charts.length === 0) {
    throw new BadInput({ message: "--values and --set need a Helm chart, and -f names none" })
  }
  if (flags.from.length === 0) return alone(input, settings)
  return withOldPaths(flags.from, input.flags, async (paths) => {
    const { pathOf = (path: string): string => path, root } = paths.checkout ?? {}
    const sources = new Map([...settings.sources].map(([source, path]) => [source, pathOf(path)]))
    const workTree = root && input.flags.filename[0]
    const { old, undecided } = readOld(input, paths, { ...settings, root, workTree, sources })
    if (old !== undefined) return withOld(input, old, paths, settings)
    const current = await alone(input, settings)
    const prepared = { ...current.prepared, notes: [...current.prepared.notes, ...paths.notes] }
    return { ...current, prepared, undecided: [...undecided, ...current.undecided] }
  })
}

/** The fields of the current version, and those of the old one for which an upgrade accepts violations. */
export const writtenFieldUses = ({ old, prepared }: Pick<Versions, "old" | "prepared">): ReadonlyArray<FieldUse> => {
  const current = prepared.application.fieldUses ?? []
  if (old === undefined) return current
  const accepted = old.application.fieldUses?.filter(isStricter) ?? []
  return [...current, ...accepted.map((use) => ({ ...use, source: sourceOf(old, use.subject, use.field) }))]
}

/** What a run deploys before it upgrades to the current version. */
export const upgradedApplication = (old: Prepared, current: Prepared): Application => ({
  ...old.application,
  fieldUses: [old, current].flatMap(({ application }) => application.fieldUses ?? []),
  uncheckedServices: [...old.application.uncheckedServices, ...current.application.uncheckedServices]
})

/** Their Secrets have stand-ins. Rejects with BadInput. */
export const readVersions = async (flags: ManifestsFlags): Promise<Versions> => {
  const allowsExisting = flags.failOn === "new"
  if (allowsExisting && flags.from.length === 0) throw new BadInput({ message: "--fail-on new needs --from" })
  const kept = { keepsValues: flags.secretValues, keepsContents: flags.keepContents }
  const secrets = { ...kept, files: [flags.properties], standIns: new StandIns() }
  const both = await withTemporaryDirectory("charts", (scratch) => readBoth(flags, scratch))
  const { releases, undecided } = both
  const waivers = [...both.prepared.waivers, ...(flags.config === undefined ? [] : readSettings(flags.config).waivers)]
  const prepared = withStandIns({ ...both.prepared, waivers, releases }, secrets)
  if (both.old === undefined) return { prepared, old: undefined, releases, undecided }
  const { steps, ...old } = withStandIns(
    { ...both.old, steps: [upgradeStep({ to: both.to!, helm: both.helm })] },
    secrets
  )
  const { helm, objects: to = [] } = steps[0] as StepOf<"apply">
  return {
    prepared,
    old,
    releases,
    undecided,
    upgrade: { from: upgradedApplication(old, prepared), to, helm, allowsExisting }
  }
}
