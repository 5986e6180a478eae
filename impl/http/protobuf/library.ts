/** Loads protobufjs when it is first needed, so that the server starts sooner. */
import { createRequire } from "node:module"
import type Protobuf from "protobufjs"

let loaded: typeof Protobuf | undefined
export const protobuf = (): typeof Protobuf =>
  loaded ??= createRequire(import.meta.url)("protobufjs") as typeof Protobuf
