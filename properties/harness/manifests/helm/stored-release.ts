/** Reads the Secret in which Helm stores a release. Source: pkg/storage/driver/util.go of Helm 3 and 4. */
import { gunzipSync } from "node:zlib"
import type { HelmWrite } from "#model/events/helm.ts"
import { fieldOf } from "#harness/objects/demand.ts"

export interface StoredRelease {
  /** The rendered objects that are no hooks. */
  readonly manifest?: string
  readonly hooks?: ReadonlyArray<Readonly<Record<"kind" | "manifest" | "name" | "path", string>>>
}

export const nameOfWrite = (write: HelmWrite): string => write.name ?? String(fieldOf(write.object, "metadata.name"))

export const isOfStorage = (write: HelmWrite): boolean =>
  write.resource === "secrets" && nameOfWrite(write).startsWith("sh.helm.release.v1.")

export const storedRelease = (secret: object): StoredRelease => {
  const encoded = Buffer.from(String(fieldOf(secret, "data.release")), "base64").toString()
  const { hooks, manifest } = JSON.parse(
    gunzipSync(Buffer.from(encoded, "base64")).toString()
  ) as Required<StoredRelease>
  return { manifest, hooks: hooks ?? [] }
}

/** The release's objects, as `helm template` prints them. */
export const renderedText = ({ hooks = [], manifest = "" }: StoredRelease): string =>
  [manifest, ...hooks.map((hook) => `---\n# Source: ${hook.path}\n${hook.manifest}`)].join("\n")
