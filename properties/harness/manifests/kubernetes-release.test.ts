import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { chooseRelease } from "#harness/manifests/kubernetes-release.ts"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"

it("the user's release comes first, then the control plane's, then the newest Node's", () => {
  const ofNodes = ["1.35", undefined, "1.34"]
  expect(chooseRelease({ stated: 1.37, ofControlPlane: "1.36", ofNodes }).topology).toEqual({ kubernetes: "1.37" })
  expect(chooseRelease({ ofControlPlane: "1.36", ofNodes }).topology).toEqual({})
  expect(chooseRelease({ ofNodes }).notes).toEqual(["Kubernetes 1.35, assumed from the newest Node"])
  expect(chooseRelease({ ofNodes: [] })).toEqual({
    topology: {},
    named: "1.36",
    notes: ["Kubernetes 1.36, the default"]
  })
})

describe.each(["manifests", "scenarios", "choice"])("the cases of %s", (table) => {
  it.each(casesOf(`versions/${table}`))("$name", async ({ args, codes, output }) => {
    const { status, stderr, stdout } = await inDirectory(join(copyOfCases("versions"), table), ...args)
    expect(stdout + stderr).toMatch(output)
    expect(codes).toContain(status)
  })
})
