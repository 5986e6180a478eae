/** Reads a CSIDriver from the API server. Source: skipAttach in pkg/volume/csi/csi_plugin.go, v1.36. */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import type { Resource } from "#model/kinds.ts"
import type { Driver } from "#model/objects/stored/storage.ts"

/** A driver without a CSIDriver requires attachments. */
export const requiresAttachment = (client: Client["Service"], driver: string): Effect.Effect<boolean, ApiError> =>
  client.get("csidrivers" as Resource, "", driver).pipe(
    Effect.map((found) => (found as Driver).spec.attachRequired !== false),
    Effect.catchTag("NotFound", () => Effect.succeed(true))
  )
