/** Creates the objects of `serve -f` before the first client comes. The session's trace has them as requests. */
import type { Request } from "#impl/ports/api.ts"
import { isDefinition, locate } from "#model/kinds/catalogue.ts"
import type { Prepared } from "#harness/manifests/application/prepare.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"

const agent = "plimsoll"
const user = { name: agent, groups: ["system:masters"] }
/** A pod waits for the default ServiceAccount of a new namespace. */
const attempts_max = 5

/** An object that the cluster has by itself is patched. Throws BadInput with the place in the manifests. */
export const createObjects = async (
  cluster: LiveCluster, { application, sources }: Prepared, hasNodes: boolean, objects = application.objects
): Promise<void> => {
  const definitions = application.objects.filter(isDefinition)
  const refusalOf = async (request: object) => {
    const result = await cluster.send(agent, { ...request, user, fieldManager: agent } as unknown as Request).result
    return result.type === "object" ? undefined
      : result.type === "status" ? result.status : { code: 503, reason: "", message: "the API server did not answer" }
  }
  for (const object of objects) {
    const [{ name, namespace = "" }, source] = [object.metadata, sources.get(subjectOf(object))]
    if (object.kind === "StorageClass" && source === undefined && !hasNodes) continue
    const target = { resource: locate(object.apiVersion, object.kind, definitions)!.resource, namespace }
    let refusal = await refusalOf({ verb: "create", ...target, object })
    for (let attempt = 1; refusal?.code === 403 && attempt < attempts_max; attempt++) {
      await cluster.advance(200)
      refusal = await refusalOf({ verb: "create", ...target, object })
    }
    if (refusal?.reason === "AlreadyExists") {
      refusal = await refusalOf({ verb: "patch", ...target, name, patch: object })
    }
    // A quota is enforced only after its controller has counted the usage.
    if (object.kind === "ResourceQuota") await cluster.advance(500)
    if (refusal === undefined) continue
    const place = source === undefined ? subjectOf(object) : `${source.file}:${source.line}`
    throw new BadInput({ message: `${place}: ${refusal.message}` })
  }
}
