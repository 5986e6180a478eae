/**
 * Carries the TCP connections between real processes over the simulator's network, so that its faults apply to them.
 * Deviates: The handshake takes two round trips, and a sender never waits for the receiver's window.
 */
import { Effect } from "effect"
import type { Connection } from "#impl/ports.ts"
import { segmentKind } from "#impl/sim/network/connection.ts"
import type { Incarnation } from "#harness/run/stand-in.ts"
import { encodeEnds, type Ends, kinds, noBytes } from "#harness/external/virtual-time/protocol.ts"
import type { Carrier, Send, Sockets } from "#harness/external/virtual-time/sockets.ts"

/** Runs a task inside the simulation, at the current time. */
export type Act = (task: () => void) => void

interface Segment {
  readonly kind: number
  readonly bytes: Buffer
}

/** The first frame of a connection. `ends` are those that the server sees. */
interface Opening {
  readonly port: number
  readonly ends: Ends
}

export interface Destination {
  /** The name of the stand-in. */
  readonly process: string
  readonly port: number
  readonly ends: Ends
}

const sendOn = (connection: Connection, kind: number, bytes: Buffer): void => {
  if (kind === kinds.close) connection.close()
  else connection.send({ kind, bytes } satisfies Segment, segmentKind)
}

/** The client's side. A dial that is refused or times out is closed. */
export const carrierTo = ({ ends, port, process }: Destination, from: Incarnation, act: Act): Carrier => ({
  carry: (toProcess) => {
    let connection: Connection | undefined
    let isGivenUp = false
    const onConnected = (opened: Connection): void => {
      if (isGivenUp) return opened.close()
      connection = opened
      opened.handle({
        frame: ({ bytes, kind }: Segment) => toProcess(kind, kind === kinds.accept ? encodeEnds(ends) : bytes),
        closed: () => toProcess(kinds.close, noBytes)
      })
      opened.send({ port, ends: { local: ends.remote, remote: ends.local } } satisfies Opening, segmentKind)
    }
    const onFailure = (): void => toProcess(kinds.close, noBytes)
    act(() => from.process.fork(Effect.match(from.network.dial(process), { onSuccess: onConnected, onFailure })))
    return (kind, bytes) =>
      act(() => {
        if (connection === undefined) isGivenUp = true
        else sendOn(connection, kind, bytes)
      })
  }
})

/** The server's side. `socketsOf` returns those of the real process, if it runs. */
export const serveConnection = (connection: Connection, socketsOf: () => Sockets | undefined, act: Act): void => {
  let toProcess: Send | undefined
  const open = ({ ends, port }: Opening): void => {
    const sockets = socketsOf()
    if (sockets?.ports.has(port) !== true) return connection.close()
    toProcess = sockets.admit(port, ends, (kind, bytes) => act(() => sendOn(connection, kind, bytes)))
    sendOn(connection, kinds.accept, noBytes)
  }
  connection.handle({
    frame: (frame: Opening | Segment) => ("port" in frame ? open(frame) : toProcess?.(frame.kind, frame.bytes)),
    closed: () => toProcess?.(kinds.close, noBytes)
  })
}
