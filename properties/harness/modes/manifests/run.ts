/** plimsoll check -f: reads manifests or a snapshot, and loads the simulator only if they are valid. */
import type { ManifestsFlags } from "#harness/manifests/flags.ts"
import { readInput } from "#harness/modes/manifests/input.ts"
import { survivingWorkers } from "#harness/options/lost-workers.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import type { Report } from "#harness/report/report.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { loadSnapshot } from "#harness/manifests/snapshot.ts"
import { readingProgress } from "#harness/recordings/read/progress.ts"
import { releaseInFlag } from "#harness/options/kubernetes-flag.ts"
import { flagName } from "#harness/report/command-text.ts"

export const checkManifests = async (flags: ManifestsFlags, context: ModeContext): Promise<Report> => {
  const { cluster, covers, keepContents, namespace, secretValues } = flags
  const onProgress = readingProgress(context.progress)
  const kubernetes = releaseInFlag(flags.kubernetes)
  const options = { cluster, covers, keepContents, kubernetes, namespace, onProgress, secretValues, isLean: true }
  const snapshot = await loadSnapshot(flags.filename, options)
  const ofSearch = (["bound", "shard", "onKubernetes"] as const).find((name) => flags[name])
  const needsManifests = ofSearch ?? (["never", "require"] as const).find((name) => flags[name].length > 0)
  if (snapshot !== undefined && needsManifests) {
    throw new BadInput({ message: `${flagName(needsManifests)} needs manifests, and no snapshot` })
  }
  if (ofSearch !== undefined && flags.properties === undefined) {
    throw new BadInput({
      message: `${flagName(ofSearch)} is for the search for your own properties: give --properties FILE`
    })
  }
  if (snapshot !== undefined) {
    return (await import("#harness/modes/manifests/forecast/run.ts")).checkSnapshot(snapshot, flags, context)
  }
  const ofUpgrade = (["surge", "parallel", "platform", "nodeSelector", "order"] as const).find(
    (name) => flags[name] !== undefined
  )
  if (ofUpgrade !== undefined) {
    throw new BadInput({ message: `--${ofUpgrade} needs a snapshot: exported pods, and their Nodes` })
  }
  const input = await readInput(flags)
  const { checkApplied } = await import("#harness/modes/manifests/campaign.ts")
  return survivingWorkers(context, (later) => checkApplied(input, flags, later))
}
