/**
 * A Vitest sequencer that starts the longest files first, so that all workers end at about the same time. A fresh
 * checkout has no recorded durations, and Vitest then starts small files last, however long they take.
 */
import { BaseSequencer } from "vitest/node"

const longFiles = [
  "adapters/adapters", "confirm/confirm", "dev/claims", "docs/commands", "docs/go-job", "report/agreement",
  "strength/code-mutation", "strength/simulated-suite"
].map((name) => `/${name}.integration.test.ts`)

/** @param {import("vitest/node").TestSpecification} file */
const isLong = ({ moduleId }) => longFiles.some((name) => moduleId.endsWith(name))

export class LongestFirst extends BaseSequencer {
  /** @param {Array<import("vitest/node").TestSpecification>} files */
  async sort(files) {
    // A worker keeps its loaded modules only while its files belong to one project.
    const byProject = Map.groupBy(await super.sort(files), ({ project }) => project)
    return [...byProject.values()].flatMap((own) => [...own.filter(isLong), ...own.filter((file) => !isLong(file))])
  }
}
