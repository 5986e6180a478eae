/**
 * Writes the files of a container's volumes below a private directory, at their paths in the container.
 * Deviates: A mounted Secret or ConfigMap changes for the controller's process at once, and every other volume is an
 * empty directory.
 */
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs"
import { dirname, join, posix } from "node:path"
import type { Schemas } from "#model/objects/metadata.ts"
import { dataOf, type PodContext, valueFrom } from "#harness/modes/controller/trials/shipped/pod-environment.ts"

type Volume = Schemas["io.k8s.api.core.v1.Volume"]
type Projection = Schemas["io.k8s.api.core.v1.VolumeProjection"]
type Files = ReadonlyArray<readonly [path: string, content: Buffer | string]>

export interface AccountFiles {
  readonly token: string
  readonly "ca.crt": string
  readonly namespace: string
}

const accountPath = "/var/run/secrets/kubernetes.io/serviceaccount"
/** controller-runtime's default, in which a controller without a volume may write its own certificate. */
const webhookPath = "/tmp/k8s-webhook-server"

const projectionsOf = ({ configMap, downwardAPI, projected, secret }: Volume): ReadonlyArray<Projection> => {
  if (projected !== undefined) return projected.sources ?? []
  if (secret !== undefined) return [{ secret: { ...secret, name: secret.secretName ?? "" } }]
  if (configMap !== undefined) return [{ configMap }]
  return downwardAPI === undefined ? [] : [{ downwardAPI }]
}

const filesOf = (context: PodContext, projection: Projection, token: string): Files => {
  const { configMap, downwardAPI, secret, serviceAccountToken } = projection
  if (serviceAccountToken !== undefined) return [[serviceAccountToken.path, token]]
  if (downwardAPI !== undefined) {
    return (downwardAPI.items ?? []).map((item) => [item.path, valueFrom(context, item) ?? ""])
  }
  const { items, name = "" } = secret ?? configMap ?? {}
  const data = dataOf(context.find(secret ? "secrets" : "configmaps", name))
  if (items === undefined) return [...data]
  return items.filter(({ key }) => data.has(key)).map(({ key, path }) => [path, data.get(key)!])
}

/** The highest directory above the path that the host lacks, so that a program finds every directory on the way. */
const missingAncestor = (path: string): string => (existsSync(dirname(path)) ? path : missingAncestor(dirname(path)))

export class PodFiles {
  /** Stands for "/". */
  readonly root: string
  readonly #written = new Map<string, Buffer>()
  #mounts: ReadonlyArray<string> = []

  constructor(root: string) {
    this.root = root
    mkdirSync(join(root, "tmp"), { recursive: true })
  }

  /** Writes the files that have changed, and removes those that are gone. */
  update(context: PodContext, account: AccountFiles): void {
    const { container, pod } = context
    const wanted = new Map<string, Buffer>()
    const mounts = [webhookPath]
    const mount = (path: string, files: Files, subPath = ""): void => {
      const mountPath = posix.resolve("/", path)
      const shown = files.filter(([name]) => subPath === "" || `${name}/`.startsWith(`${subPath}/`))
      mounts.push(mountPath)
      if (shown.length === 0) mkdirSync(join(this.root, mountPath), { recursive: true })
      for (const [name, content] of shown) {
        wanted.set(posix.resolve(mountPath, `./${name.slice(subPath.length)}`), Buffer.from(content))
      }
    }
    for (const { mountPath, name, subPath } of container.volumeMounts ?? []) {
      const volume = pod.spec.volumes?.find((candidate) => candidate.name === name) as Volume | undefined
      const files = projectionsOf(volume ?? { name }).flatMap((source) => filesOf(context, source, account.token))
      mount(mountPath, files, subPath)
    }
    if (pod.spec.automountServiceAccountToken !== false) mount(accountPath, Object.entries(account))
    this.#mounts = mounts
    this.#write(wanted)
  }

  /** The variables with which a binary that Plimsoll built finds the files at their own paths. */
  get variables(): Readonly<Record<string, string>> {
    const prefixes = this.#mounts.map((path) => `${missingAncestor(path)}:`)
    return { PLIMSOLL_ROOT: this.root, PLIMSOLL_MOUNTS: prefixes.join("") }
  }

  /** Replaces a mounted path in an argument or a variable, for a binary that Plimsoll did not build. */
  relocated(text: string): string {
    return text.replace(/(?<=^|[=,])\/[^=,]*/g, (path) =>
      this.#mounts.some((mountPath) => `${path}/`.startsWith(`${mountPath}/`)) ? join(this.root, path) : path
    )
  }

  #write(wanted: ReadonlyMap<string, Buffer>): void {
    for (const path of this.#written.keys()) {
      if (wanted.has(path)) continue
      rmSync(join(this.root, path), { force: true })
      this.#written.delete(path)
    }
    for (const [path, content] of wanted) {
      if (this.#written.get(path)?.equals(content) === true) continue
      const file = join(this.root, path)
      // A file that is mounted alone was an empty directory while its key was missing.
      if (!this.#written.has(path)) rmSync(file, { force: true, recursive: true })
      mkdirSync(dirname(file), { recursive: true })
      writeFileSync(file, content, { mode: 0o600 })
      this.#written.set(path, content)
    }
  }
}
