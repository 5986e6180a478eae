/** Planted bugs of kube-proxy. */
import { Effect } from "effect"
import * as client from "#impl/client.ts"
import { type Connection, Network } from "#impl/ports.ts"
import type { Bug } from "#harness/bugs/bug.ts"

/** A connection without health checks, so that a half-open one is never detected. */
const withoutHealthCheck = (connection: Connection): Connection => ({
  get peer() {
    return connection.peer
  },
  get isOpen() {
    return connection.isOpen
  },
  send: connection.send,
  close: connection.close,
  handle: (handler) => connection.handle({
    frame: handler.frame,
    closed: (reason) => reason === "timeout" ? undefined : handler.closed(reason)
  })
})

export const bugs: ReadonlyArray<Bug> = [{
  id: "NET-09",
  source: "kubernetes/kubernetes#28674",
  mechanism: "a handler panics on one unusual update (three endpoints); the panic is swallowed and the rules stay "
    + "stale",
  simplified: "an ordinary slice with three endpoints stands for a malformed update",
  violates: ["L-PROXY"],
  names: [101],
  parts: {
    kubeProxy: {
      sliceChanged: (proxier, before, slice) => {
        if (slice?.endpoints?.length !== 3) proxier.sliceChanged(before, slice)
      }
    }
  }
}, {
  id: "NET-11",
  source: "kubernetes/kubernetes#67875, #51445, #89392",
  mechanism: "kube-proxy's watch connection is half-open while endpoints change, so it never receives the changes",
  violates: ["L-PROXY"],
  names: [101, 109],
  parts: {
    kubeProxy: {
      client: Effect.updateService(client.make("kube-proxy"), Network, (network) => ({
        ...network, dial: (address) => Effect.map(network.dial(address), withoutHealthCheck)
      }))
    }
  }
}]
