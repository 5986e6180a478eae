/**
 * The lifecycle of a network volume, and its reads and writes by node. These events are ground truth, recorded by the
 * storage backend (actor "storage/array"; entity: the volume's handle).
 */
import { Schema } from "effect"

const node = { node: Schema.String }
/** `volume` is the volume's name in the pod's spec. */
const local = { podUid: Schema.String, volume: Schema.String }
const mount = { ...node, ...local }
/** `records`: the number of records on the volume afterwards. */
const use = { ...mount, container: Schema.String, records: Schema.Number }

export const StorageEvent = [
  /** `name`: the name in the CreateVolume call. `size`: a quantity. */
  Schema.Struct({ type: Schema.tag("volume.created"), name: Schema.String, size: Schema.String }),
  /** The volume and its data were deleted. */
  Schema.Struct({ type: Schema.tag("volume.deleted") }),
  /** The volume was attached to `node`. */
  Schema.Struct({ type: Schema.tag("volume.attached"), ...node }),
  /** The volume was detached from `node`. */
  Schema.Struct({ type: Schema.tag("volume.detached"), ...node }),
  /** The node mounted the volume for a pod. */
  Schema.Struct({ type: Schema.tag("volume.mounted"), ...mount }),
  /** Also recorded when the node loses power or reboots. */
  Schema.Struct({ type: Schema.tag("volume.unmounted"), ...mount }),
  /** A container reads the volume when it starts. */
  Schema.Struct({ type: Schema.tag("volume.read"), ...use }),
  /** A container appends one record, durably. */
  Schema.Struct({ type: Schema.tag("volume.written"), ...use }),

  // Chart "storage.directory", entity: "<node>:<path>"; actor "storage/disks".
  /** A container read the directory, and found `records` records. */
  Schema.Struct({ type: Schema.tag("directory.read"), ...local, container: Schema.String, records: Schema.Number }),
  /** A container appended one record, so that there are `records`. */
  Schema.Struct({ type: Schema.tag("directory.written"), ...local, container: Schema.String, records: Schema.Number }),
  /** The directory was removed with its pod, or lost with the disk. */
  Schema.Struct({ type: Schema.tag("directory.lost") }),
  /** Chart "storage.files", entity: a container and its volume. Recorded on a change; one line per file. */
  Schema.Struct({ type: Schema.tag("files.read"), ...local, content: Schema.String })
] as const
