/** `model-check --properties` and `--change`, with the examples of the manual and wrong versions of them. */
import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { always, eventually, modelCheck } from "#properties/library.ts"
import { inProcess } from "#properties/testing/cli.ts"
import { enterFileTree } from "#properties/testing/file-tree.ts"

const example = (name) => readFileSync(packageFile(`examples/changes/${name}.ts`), "utf8")

const verdictOf = async (text, ...command) => {
  enterFileTree({ "change.ts": text })
  const { status, stdout } = await inProcess(...command, "--change", "change.ts", "--shrink-seconds", "0", "--json")
  return { status, ...JSON.parse(stdout).change }
}

describe("a change", () => {
  it.each([
    ["victims-one-by-one", "kep.scale-down-spreads", "model-check"],
    ["outdated-pending-pod", "kep.pending-pod-is-updated", "check --runs 0 --jobs 1 --seed 1"]
  ])("%s repairs %s under %s", async (name, id, command) => {
    expect(await verdictOf(example(name), ...command.split(" "))).toMatchObject({ status: 0, repairs: [id] })
  })

  it("that deletes ready pods before Pending ones contradicts a requirement that it does not replace", async () => {
    // It still deletes a Pending pod if no other is left. Otherwise it would also fail to converge.
    const wrong = example("victims-one-by-one")
      .replace(" || !isOrdinary(write.target)", "")
      .replace("target === undefined ? []", "target === undefined ? write")
    const { contradicts, status } = await verdictOf(wrong, "check", "--jobs", "1", "--seed", "1")
    expect([status, contradicts]).toEqual([1, expect.arrayContaining([expect.stringMatching(/unready|unbound|phase/)])])
  })

  it("that ignores the partition deletes a pod without end", async () => {
    const wrong = example("outdated-pending-pod").replace("index >= (rollingUpdate.partition ?? 0)", "index >= 0")
    expect((await verdictOf(wrong, "model-check")).newlyViolates).toEqual(["change.settles"])
  })
})

describe("a property", () => {
  const about = { id: "mine.claim", says: "it is true", each: "daemonsets", assume: { faults: [] } }

  it("that is false in a scope is violated, with a trace of the simulator", async () => {
    enterFileTree({})
    const check = ({ status }) => status.numberReady === status.desiredNumberScheduled
    const checking = modelCheck({ properties: [eventually({ ...about, check })], shrinkSeconds: 0 })
    await expect(checking).rejects.toMatchObject({ findings: [{ property: "mine.claim", trace: expect.any(String) }] })
  })

  it("that is true is held, and one that reads the time is inconclusive", async () => {
    enterFileTree({})
    const holding = always({ ...about, check: ({ status }) => status.numberReady <= 100 })
    expect((await modelCheck({ properties: [holding] })).checked).toContain("mine.claim")
    const timed = always({ ...about, check: ({ metadata }) => metadata.creationTimestamp !== "never" })
    await expect(modelCheck({ properties: [timed] })).rejects.toThrow(/reads .*creationTimestamp/)
  })
})
