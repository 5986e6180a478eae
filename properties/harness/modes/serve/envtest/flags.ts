/** The flags of `envtest`. */
import { defaulted, text, toggle, type ValuesOf } from "#harness/options/mode.ts"
import { profile, sessionFlags } from "#harness/modes/serve/flags.ts"
import { command } from "#harness/options/shared-flags.ts"
import { isolationFlags } from "#harness/external/program-flags.ts"

export const envtestFlags = {
  command: command("the command that runs the suite, such as go test ./..."),
  profile: defaulted(profile, "api"),
  ...sessionFlags,
  ...isolationFlags,
  printPath: toggle("Write a directory for KUBEBUILDER_ASSETS into --out, and print its path"),
  asApiServer: text(
    "For the generated kube-apiserver: serve with the flags after --, and write the verdict into this directory"
  )
}
export type EnvtestFlags = ValuesOf<typeof envtestFlags>
