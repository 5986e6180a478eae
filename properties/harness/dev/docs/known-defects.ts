/**
 * `npm run generate -- known-defects [NAME…]` plays the scenarios of the known defects on Kubernetes, which needs Go.
 * It stores each result for the site's page defects.html, and the recording of each run that shows its defect. It also
 * records the features that are not simulated. Without names it plays all.
 *
 * Run it with the name of what you have added:
 * - A known defect. properties/known-defects/NAME.ts has its cause and the properties that it breaks, and
 *   examples/known-defects/NAME.scenario.yaml shows it. Enter it in properties/known-defects/registry.ts.
 * - A deviation in which the simulator behaves better than Kubernetes. examples/unsimulated/NAME.scenario.yaml shows
 *   it. Enter it in properties/harness/search/real-runs/deviations.ts.
 * - A feature that is not simulated. Its row in model/objects/fields/ has a gap, with the fields that it `changes` and
 *   the name of its `recording`. examples/unsimulated/NAME.scenario.yaml shows it.
 */
import { rmSync, writeFileSync } from "node:fs"
import { Effect } from "effect"
import { playDefect } from "#harness/dev/differential/play-defect.ts"
import { buildKubernetes } from "#harness/external/confirm/build.ts"
import { batchFile, encodeBatch } from "#harness/search/real-runs/batches.ts"
import { type PlayedDefects, playedDefects, playedDefectsFile } from "#harness/spec/played-defects.ts"
import { knownDefects } from "#properties/known-defects.ts"
import { allRecorded } from "#harness/search/real-runs/recorded.ts"

/** Keeps only the results of known defects, and only those of the version in `added`. */
export const withResults = (earlier: PlayedDefects, added: PlayedDefects): PlayedDefects => {
  const all = { ...(added.version === earlier.version && earlier.results), ...added.results }
  const played = knownDefects.filter(({ name }) => name in all)
  return { version: added.version, results: Object.fromEntries(played.map(({ name }) => [name, all[name]!])) }
}

/** The results are written after each scenario. */
const play = async (names: ReadonlyArray<string>): Promise<void> => {
  const unknown = names.find((name) => !allRecorded.some((one) => one.name === name))
  if (unknown !== undefined) {
    console.error(`known-defects: there is no defect or feature ${unknown}`)
    process.exit(64)
  }
  const kubernetes = await Effect.runPromise(buildKubernetes(() => {}))
  for (const defect of allRecorded.filter(({ name }) => names.length === 0 || names.includes(name))) {
    const { cell, recording } = await playDefect(defect, kubernetes, (text) => console.log(`${defect.name}, ${text}`))
    console.log(`${defect.name}: ${cell}`)
    if (recording === undefined) rmSync(batchFile(defect.name), { force: true })
    else writeFileSync(batchFile(defect.name), encodeBatch([recording]))
    const played = withResults(playedDefects(), { version: kubernetes.label, results: { [defect.name]: cell } })
    writeFileSync(playedDefectsFile, `${JSON.stringify(played, undefined, 2)}\n`)
  }
}

if (import.meta.main) await play(process.argv.slice(2))
