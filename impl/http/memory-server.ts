/** The HTTPS server for clients on virtual time. It has no port, so its key and its token may come from the seed. */
import { createSecureServer } from "node:http2"
import type { Duplex } from "node:stream"
import { Access } from "#impl/http/access.ts"
import type { Backend } from "#impl/http/backend.ts"
import { certifyFromSeed } from "#impl/http/certificates.ts"
import { handlerOf, handleUpgrades } from "#impl/http/handler.ts"
import type { SimulatedHost } from "#impl/http/simulated-host.ts"

/** Node's longest timer. The host's time must not end the handshake of a paused client. */
const handshakeTimeout = 2 ** 31 - 1

export class MemoryServer {
  /** No server of the host has this port, so a client outside the simulation, such as a child process, is refused. */
  readonly url = "https://127.0.0.1:1"
  /** In PEM. It is its own authority. */
  readonly certificate: string
  readonly token: string
  readonly #key: string
  readonly #access: Access

  constructor(host: SimulatedHost, hasRbac: boolean) {
    const { cert, key } = certifyFromSeed({ name: "plimsoll", hosts: ["localhost", "127.0.0.1"] }, host.randomBytes(32))
    this.certificate = cert
    this.#key = key
    this.#access = new Access(hasRbac, (length) => host.randomBytes(length))
    this.token = this.#access.token
  }

  readonly tokenFor: Access["tokenFor"] = (...account) => this.#access.tokenFor(...account)

  /** Returns the function that serves a connection. */
  acceptorFor(backend: Backend): (connection: Duplex) => void {
    const handle = handlerOf(backend, this.#access)
    const options = {
      cert: this.certificate,
      key: this.#key,
      allowHTTP1: true,
      maxSessionMemory: 256,
      handshakeTimeout
    }
    const server = createSecureServer(options, (request, response) => {
      // Node would send the host's time.
      response.sendDate = false
      handle(request, response)
    })
    Object.assign(server, { keepAliveTimeout: 0 })
    if (backend.onExec !== undefined) handleUpgrades(server)
    return (connection) => void server.emit("connection", connection)
  }
}
