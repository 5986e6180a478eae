/** With a real client only the trace holds the values of Secrets, and the command says so. */
import { expect, it } from "vitest"
import { searchOutput } from "#properties/testing/canaries.ts"
import { invocations } from "#properties/testing/invocations.ts"

const named = (name) => invocations.find((invocation) => invocation.name === name)
const envtest = named("envtest violated")
const createSecret =
  `kubectl --kubeconfig "$KUBECONFIG" --cache-dir cache create secret generic a ` +
  `--from-literal "a=$(printf %s-value canary)" -o yaml`

it.each([
  named("controller violated"),
  named("serve violated"),
  { ...envtest, command: [...envtest.command.slice(0, -1), "secret", "write"] },
  {
    name: "component violated",
    args: "check --seed 1 --runs 1 --minutes 0.5 --fail-fast --without scheduler --spec-url spec".split(" "),
    // An ordinary exit is allowed after a stall of the host. A panic is always a violation.
    command: ["sh", "-c", `${createSecret}; echo "panic: on purpose"; exit 2`]
  }
])("$name", async (invocation) => {
  for (const flags of [[], ["--json"]]) {
    expect(await searchOutput(invocation, ...flags)).toMatchObject({
      status: 1,
      stdout: expect.stringContaining("traces hold the values of the Secrets"),
      places: [expect.stringMatching(/\.ndjson$/)]
    })
  }
})
