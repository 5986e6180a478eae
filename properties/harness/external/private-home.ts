/**
 * The home directory of a user's program under `check`. Its .kube/config is the simulated cluster's, because many
 * programs read that file whatever KUBECONFIG says. Of the user's own home it has only toolchains and their packages.
 */
import { existsSync, mkdirSync, readFileSync, symlinkSync } from "node:fs"
import { homedir } from "node:os"
import { dirname, join } from "node:path"
import { withheldVariables } from "#harness/external/program-environment.ts"

/** What `go run`, a Python package of `pip install --user`, and the version managers look for below the home. */
const toolchainPaths = [
  ...["sdk", ".config/go/env", "Library/Application Support/go/env", "Library/Caches"],
  ...[".local/lib", ".local/bin", ".local/share/uv", ".local/share/virtualenvs", ".pyenv", "Library/Python"],
  ...[".cargo", ".rustup", ".npm", ".nvm", ".volta", ".m2/repository", ".gradle", ".sdkman"],
  ...[".asdf", ".tool-versions", ".config/mise", ".local/share/mise", ".local/state/mise"]
]

const link = (target: string, path: string): void => {
  mkdirSync(dirname(path), { recursive: true })
  symlinkSync(target, path)
}

const create = (home: string, kubeconfig: string): void => {
  link(kubeconfig, join(home, ".kube", "config"))
  for (const path of toolchainPaths) {
    const own = join(homedir(), path)
    if (existsSync(own)) link(own, join(home, path))
  }
}

/** True if `go env -w` has set GOPATH. A variable would take precedence over that. */
const hasWrittenGoPath = (home: string): boolean =>
  toolchainPaths
    .filter((path) => path.endsWith("/go/env") && existsSync(join(home, path)))
    .some((path) => /^GOPATH=/m.test(readFileSync(join(home, path), "utf8")))

/** These directories may not exist yet. In the private home, each run would fill them again. */
const cacheVariables = (home: string): Readonly<Record<string, string>> => ({
  XDG_CACHE_HOME: process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"),
  ...(!hasWrittenGoPath(home) && { GOPATH: process.env["GOPATH"] || join(homedir(), "go") })
})

/**
 * Creates the home beside the kubeconfig, which must be in a temporary directory. Returns the program's variables with
 * those for the home, and without the user's other ones. A pod's own HOME stays, unless it is the user's.
 */
export const withPrivateHome = (
  kubeconfig: string,
  variables: Readonly<Record<string, string>> = {}
): NodeJS.ProcessEnv => {
  const home = join(dirname(kubeconfig), "private-home")
  if (!existsSync(home)) create(home, kubeconfig)
  const { HOME: given = homedir() } = variables
  const HOME = join(given, ".") === homedir() ? home : given
  return { ...withheldVariables(), ...cacheVariables(home), ...variables, HOME }
}
