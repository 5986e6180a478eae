/** Runs the real kube-scheduler and kube-controller-manager in real time, in place of the simulated ones. */
import { rmSync } from "node:fs"
import { expect, it, onTestFinished } from "vitest"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"

const check = async (component, ...words) => {
  const out = newDirectory()
  onTestFinished(() => rmSync(out, { recursive: true }))
  const { stderr, stdout } = await inProcess("check", "--without", component, ...words, "--seed", "1",
    "--out", out, "--spec-url", "spec", "--json",
    "--", `kube-${component}`, "--kubeconfig", "{kubeconfig}", "--secure-port=0")
  expect(stdout, stderr).not.toBe("")
  return JSON.parse(stdout)
}

// A case is played again if the host was slow.
it.each([
  ["scheduler", "scheduler-811824", "scheduler.bound-node-feasible"],
  ["controller-manager", "deployment-5ce092", "deployment.writes-match-cache"]
])("kube-%s passes %s, which exercises %s", async (component, caseId, id) => {
  const { replaced, report } = await check(component, "--case", caseId)
  expect(report).toMatchObject({ exitCode: 0, findings: [], undecided: [] })
  expect(replaced.properties.find((one) => one.id === id)).toMatchObject({ verdict: "held" })
})

it("the trace of a generated run replays without the program, whatever its timing was", async () => {
  const { runs: [run] } = await check("controller-manager", "--minutes", "0.2", "--no-examples")
  expect(JSON.parse((await inProcess("replay", run.trace, "--json")).stdout)).toMatchObject({ same: true })
})
