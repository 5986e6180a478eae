/**
 * The runtime's state on disk: one record per change of a sandbox, container or image, replayed at startup. A torn
 * record at the end is ignored, as if the change had never happened.
 * Deviates: The runtime's state is an append-only file; containerd uses a bolt database, which reuses pages. No
 * property sees this, because only the runtime reads the file.
 */
import { Effect } from "effect"
import { Disk, type DiskFailed } from "#impl/ports.ts"
import type { ContainerState, SandboxStatus } from "#impl/ports/runtime.ts"
import { recordBytes } from "#model/limits/container-runtime.ts"

export type Record =
  | { readonly kind: "sandbox"; readonly sandbox: SandboxStatus }
  | { readonly kind: "container"; readonly container: ContainerState }
  | { readonly kind: "image"; readonly image: string }
  | { readonly kind: "removed"; readonly id: string }
  /** The configuration of the network plugin. */
  | { readonly kind: "network"; readonly podCIDR: string }

export interface Content {
  readonly sandboxes: Map<string, SandboxStatus>
  readonly containers: Map<string, ContainerState>
  readonly images: Set<string>
  /** The CIDR for pod IPs; undefined until the kubelet sets it. */
  podCIDR: string | undefined
}

const file = "container-runtime/records"

type Labelled = { readonly id: string; readonly state?: string }
/** FNV-1a over the subject's ID and state, which suffices because a torn record lacks its last field. */
const checksumOf = (data: unknown): number => {
  const [, subject] = Object.values(data as object) as [kind: string, about?: string | Labelled]
  const text = typeof subject === "object" ? `${subject.id} ${subject.state}` : String(subject)
  let value = 0x811c9dc5
  for (let i = 0; i < text.length; i++) value = Math.imul(value ^ text.charCodeAt(i), 0x01000193)
  return value >>> 0
}

const replay = (content: Content, record: Record): void => {
  switch (record.kind) {
    case "sandbox": content.sandboxes.set(record.sandbox.id, record.sandbox); break
    case "container": content.containers.set(record.container.id, record.container); break
    case "image": content.images.add(record.image); break
    case "network": content.podCIDR = record.podCIDR; break
    case "removed":
      content.sandboxes.delete(record.id)
      content.containers.delete(record.id)
      content.images.delete(record.id)
  }
}

export interface Records {
  readonly load: Effect.Effect<Content, DiskFailed>
  readonly append: (record: Record) => Effect.Effect<void, DiskFailed>
  readonly sync: Effect.Effect<void, DiskFailed>
}

export const make: Effect.Effect<Records, never, Disk> = Effect.map(Disk, (disk) => ({
  load: Effect.map(disk.read(file), (stored) => {
    const content: Content = { sandboxes: new Map(), containers: new Map(), images: new Set(), podCIDR: undefined }
    for (const { checksum, data } of stored) if (checksumOf(data) === checksum) replay(content, data as Record)
    return content
  }),
  append: (record) => disk.append(file, { data: record, checksum: checksumOf(record) }, recordBytes),
  sync: disk.sync(file)
}))
