/** Reads the application that the flags of `check -f` name. */
import { prepare, type Prepared } from "#harness/manifests/application/prepare.ts"
import { readClusterDescription } from "#harness/manifests/cluster-description.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import type { ClusterDescription } from "#harness/manifests/cluster-description/schema.ts"
import { readManifestsSync } from "#harness/manifests/render.ts"
import { kustomizationIn } from "#harness/manifests/render/kustomize.ts"
import type { Origin } from "#harness/scenario/write.ts"
import type { ChartOptions } from "#harness/manifests/render/helm.ts"
import { versionInFlag } from "#harness/options/kubernetes-flag.ts"
import { releaseOfDescription, withStatedRelease } from "#harness/manifests/kubernetes-release.ts"

export type InputFlags = Origin["flags"] & {
  readonly kustomize?: ReadonlyArray<string>
  /** Stands for the file of --cluster. */
  readonly described?: ClusterDescription | undefined
}

export interface Input extends Omit<Origin, "application"> {
  readonly notes: ReadonlyArray<string>
}

export type Reader = (
  paths: ReadonlyArray<string>,
  onNote: (note: string) => void,
  options: ChartOptions
) => Origin["manifests"]

/** In the result, `flags.filename` also has the directories of -k. Throws BadInput. */
export const readInput = ({ kustomize = [], ...given }: InputFlags, read: Reader = readManifestsSync): Input => {
  const plain = kustomize.find((path) => kustomizationIn(path) === undefined)
  if (plain !== undefined)
    throw new BadInput({ message: `-k ${plain}: expected a directory with a kustomization.yaml` })
  const flags = { ...given, filename: [...given.filename, ...kustomize] }
  const notes: Array<string> = []
  const described = flags.cluster === undefined ? flags.described : readClusterDescription(flags.cluster)
  const cluster = withStatedRelease(described, versionInFlag(flags.kubernetes))
  const { kubernetes } = releaseOfDescription(cluster ?? {}).topology
  const manifests = read(flags.filename, (note) => notes.push(note), { ...flags, kubernetes })
  return { flags, manifests, cluster, notes }
}

export const withInput = (prepared: Prepared, input: Input): Prepared & Origin => ({
  ...prepared,
  ...input,
  notes: [...input.notes, ...prepared.notes]
})

/** Charts are rendered. Rejects with BadInput. */
export const readApplication = async (given: InputFlags, read?: Reader): Promise<Prepared & Origin> => {
  const input = readInput(given, read)
  const { cluster, flags, manifests } = input
  return withInput(
    prepare(manifests, { namespace: flags.namespace, cluster, hasControllers: "command" in flags }),
    input
  )
}
