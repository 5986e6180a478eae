/**
 * Obtains a credential from the exec plugin that a kubeconfig names.
 *
 * Source: client-go plugin/pkg/client/auth/exec/exec.go, v0.36.
 * Deviates: `record` gives a credential plugin a time limit, accepts one without apiVersion or interactiveMode, does
 * not compare the apiVersion of its output with the configured one, and does not read the plugin policy in kuberc.
 */
import { basename } from "node:path"
import { CannotRecord } from "#harness/modes/judge/record/errors.ts"
import { Fields } from "#harness/modes/judge/record/fields.ts"
import { type Credential, runPlugin, type Session } from "#harness/modes/judge/record/plugin-process.ts"

const isInteractive = (exec: Fields, hasTerminal: boolean): boolean => {
  const mode = exec.text("interactiveMode") || "IfAvailable"
  if (!["Never", "IfAvailable", "Always"].includes(mode)) {
    throw exec.error("interactiveMode", "expected Never, IfAvailable or Always")
  }
  if (mode === "Always" && !hasTerminal) {
    throw exec.error("interactiveMode", "the credential plugin needs a terminal, and standard input is not one")
  }
  return mode !== "Never" && hasTerminal
}

/** ExecCredential's spec.cluster. Go omits the fields that are empty. */
const clusterInfo = (cluster: Fields): object => ({
  server: cluster.text("server"),
  "tls-server-name": cluster.text("tls-server-name") || undefined,
  "insecure-skip-tls-verify": cluster.flag("insecure-skip-tls-verify") || undefined,
  "certificate-authority-data": cluster.pem("certificate-authority")?.toString("base64"),
  "proxy-url": cluster.text("proxy-url") || undefined,
  "disable-compression": cluster.flag("disable-compression") || undefined,
  config: cluster.mappings("extensions")
    .find((extension) => extension.text("name") === "client.authentication.k8s.io/exec")?.values["extension"] ?? null
})

const credentialIn = (output: unknown, command: string): Credential => {
  const status = new Fields(output, `the output of the credential plugin ${command}`).mapping("status")
  const [token, cert, key] = [status.text("token"), status.text("clientCertificateData"), status.text("clientKeyData")]
  if ((cert === "") !== (key === "")) throw status.error("", "expected both a certificate and a key, or neither")
  if (token === "" && cert === "") throw status.error("", "expected a token, or a certificate and a key")
  const expires_ms = status.has("expirationTimestamp") ? Date.parse(status.text("expirationTimestamp")) : undefined
  if (Number.isNaN(expires_ms)) throw status.error("expirationTimestamp", "expected an RFC 3339 timestamp")
  return {
    authorization: token === "" ? undefined : `Bearer ${token.trim()}`,
    certificate: cert === "" ? undefined : { cert, key }, expires_ms
  }
}

export const execCredential = async (exec: Fields, cluster: Fields, session: Session): Promise<Credential> => {
  const name = exec.text("command")
  if (name === "") throw new CannotRecord(`${exec.file}: the exec plugin has no command`)
  // A bare name is looked up in PATH; a path is relative to the kubeconfig.
  const command = basename(name) === name ? name : exec.filePath("command")
  const interactive = isInteractive(exec, session.host.isInteractive)
  const info = {
    kind: "ExecCredential", apiVersion: exec.text("apiVersion") || "client.authentication.k8s.io/v1beta1",
    spec: { ...(exec.flag("provideClusterInfo") && { cluster: clusterInfo(cluster) }), interactive }
  }
  const env = Object.fromEntries(exec.mappings("env").map((one) => [one.text("name"), one.text("value")]))
  return credentialIn(await runPlugin({
    command, args: exec.texts("args"), env: { ...env, KUBERNETES_EXEC_INFO: JSON.stringify(info) },
    readsStdin: interactive, installHint: exec.text("installHint")
  }, session), command)
}
