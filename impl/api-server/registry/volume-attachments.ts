/** api-server/registry/volume-attachments. Source: kubernetes registry/storage/volumeattachment/strategy.go. */
import type { Strategy } from "#impl/api-server/registry/strategy.ts"
import {
  defaultVolumeAttachment, validateVolumeAttachment, validateVolumeAttachmentUpdate, type VolumeAttachment
} from "#model/objects/volume-attachment.ts"

export const volumeattachments: Strategy<VolumeAttachment> = {
  allowsCreateOnUpdate: false,
  allowsUnconditionalUpdate: false,
  returnsDeleted: true,
  defaulted: defaultVolumeAttachment,
  prepareForCreate: (attachment) => ({ ...attachment, status: { attached: false } }),
  validate: validateVolumeAttachment,
  validateUpdate: validateVolumeAttachmentUpdate,
  status: {
    // A status write cannot change the metadata.
    prepare: (next, { metadata }) => ({ ...next, metadata }),
    validate: validateVolumeAttachmentUpdate
  }
}
