/** An administrator compacts etcd up to a recent revision, so that a compaction can overtake any list or watch. */
import { Effect } from "effect"
import * as fc from "fast-check"
import { compactionKey as key } from "#impl/api-server/codec.ts"
import { Network } from "#impl/ports.ts"
import type { ClientFrame, Request, Response, ServerFrame } from "#impl/ports/etcd.ts"
import type { OperationOf } from "#model/events/operations.ts"
import { fields, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"

/** The request to send after a response, or undefined if there is nothing left to do. */
const nextRequest = (response: Response, behind: number, sent: Request): Request | undefined => {
  if (response.type === "range") {
    const [mark] = response.kvs
    const revision = mark === undefined ? 0 : response.revision - behind
    return revision < (mark?.modRevision ?? 0) ? undefined : {
      type: "txn", compare: [{ key, target: "version", equals: mark?.version ?? 0 }],
      success: [{ type: "put", key, value: { revision } }], failure: []
    }
  }
  const put = sent.type === "txn" && response.type === "txn" && response.succeeded ? sent.success[0] : undefined
  const { revision = 0 } = put?.type === "put" ? put.value as { readonly revision: number } : {}
  return revision === 0 ? undefined : { type: "compact", revision }
}

/** The administrator does not wait for the outcome, and does not try again. */
const act = ({ behind, member }: OperationOf<"etcd.compact">) => Effect.gen(function*() {
  const connection = yield* (yield* Network).dial(`etcd/${member}`)
  let sent: Request
  const send = (request: Request): void => {
    sent = request
    connection.send({ type: "request", id: 0, request } satisfies ClientFrame, "compact")
  }
  connection.handle({
    frame: (frame: ServerFrame) => {
      const next = frame.type === "response" ? nextRequest(frame.response, behind, sent) : undefined
      if (next === undefined) connection.close()
      else send(next)
    },
    closed: () => {}
  })
  send({ type: "range", key })
}).pipe(Effect.ignore)

export const behind = fc.constantFrom(0, 0, 1, 2, 3)

export const compaction: OperationKinds<"etcd.compact"> = {
  "etcd.compact": {
    weight: 1, likelihood: 0.1, act,
    generate: ({ topology }) => fields("etcd.compact", { member: fc.nat(topology.etcds - 1), behind })
  }
}
