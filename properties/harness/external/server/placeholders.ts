/** Fills the placeholders by which a command's arguments name the cluster. */
import { readFileSync, writeFileSync } from "node:fs"
import { credentialsIn } from "#harness/external/server/kubeconfig.ts"

const placeholder = /\{(kubeconfig|server|token|ca)\}/g

export const namesCluster = (command: ReadonlyArray<string>): boolean =>
  command.some((word) => word.match(placeholder) !== null)

const valueOf = (name: string, kubeconfig: string): string => {
  if (name === "kubeconfig") return kubeconfig
  const { certificate, token, url } = credentialsIn(readFileSync(kubeconfig, "utf8"))
  if (name === "server") return url
  if (name === "token") return token
  const file = `${kubeconfig}.ca.crt`
  writeFileSync(file, certificate)
  return file
}

/** The kubeconfig must be in a temporary directory, because the file of {ca} is written beside it. */
export const withCluster = (command: ReadonlyArray<string>, kubeconfig: string): ReadonlyArray<string> =>
  command.map((word) => word.replaceAll(placeholder, (_, name: string) => valueOf(name, kubeconfig)))
