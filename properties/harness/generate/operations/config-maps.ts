/** Users change ConfigMaps while pods read them, and create pods whose containers share an emptyDir. */
import { Effect } from "effect"
import * as fc from "fast-check"
import { Client } from "#impl/client.ts"
import type { OperationOf } from "#model/events/operations.ts"
import type { GivenContainer, GivenPodSpec } from "#model/objects/pod.ts"
import { containerOf } from "#model/objects/programs.ts"
import { sendRequest, namespace, pod } from "#harness/generate/operations/objects.ts"
import { type Act, fields, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"

const needs = "run:files"
const settingsName = fc.constantFrom("settings-0", "settings-1")
const readerName = fc.constantFrom("reader-0", "reader-1", "reader-2")

const objectOf = (name: string, value: string) =>
  ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace }, data: { value } }) as const

/** Like kubectl apply: patches the ConfigMap, or creates it. */
const write = (name: string, value: string): Act => Effect.flatMap(Client, (client) => Effect.asVoid(Effect.catchTag(
  client.patch("configmaps", namespace, name, { data: { value } }), "NotFound",
  () => client.create("configmaps", objectOf(name, value)))))
const begin = (name: string): Act => sendRequest((client) =>
  Effect.catchTag(client.create("configmaps", objectOf(name, "0")), "AlreadyExists", () => Effect.void))

const readEvery_ms = 15_000 // ASSUMED: how often a program reads its files and writes to its directory.
const specOf = ({ limit, settings }: Pick<OperationOf<"reader.create">, "limit" | "settings">): GivenPodSpec => {
  const reader = (name: string, port: number): GivenContainer => ({
    name, ...containerOf({ kind: "server", write_ms: readEvery_ms, ports: [port] }),
    volumeMounts: [{ name: "settings", mountPath: "/settings" }, { name: "shared", mountPath: "/shared" },
      { name: "about", mountPath: "/about" }, { name: "host", mountPath: "/host" }]
  })
  return {
    containers: [reader("main", 8080), reader("side", 8081)],
    volumes: [{ name: "settings", configMap: { name: settings } },
      { name: "shared", emptyDir: limit === undefined ? {} : { sizeLimit: limit } },
      { name: "host", hostPath: { path: "/var/shared" } },
      { name: "about", projected: { sources: [
        { downwardAPI: { items: [{ path: "name", fieldRef: { fieldPath: "metadata.name" } }] } },
        { secret: { name: "absent", optional: true } }
      ] } }]
  }
}

export const settingsOperation: OperationKinds<"settings.write" | "reader.create" | "reader.delete"> = {
  "settings.write": {
    weight: 4, needs, likelihood: 0.9,
    generate: () => fields("settings.write", { name: settingsName, value: fc.nat(999).map(String) }),
    act: ({ name, value }) => write(name, value)
  },
  "reader.create": {
    weight: 5, needs, likelihood: 0.95,
    generate: () => fields("reader.create", { name: readerName, settings: settingsName,
      limit: fc.constantFrom(undefined, undefined, "4Mi") }),
    act: (operation) => Effect.andThen(begin(operation.settings),
      sendRequest((client) => client.create("pods", pod(operation.name, specOf(operation))))),
    simpler: ({ limit, ...plain }) => limit === undefined ? [] : [plain]
  },
  "reader.delete": {
    weight: 2, needs,
    generate: () => fields("reader.delete", { name: readerName }),
    act: ({ name }) => sendRequest((client) => client.delete("pods", namespace, name))
  }
}
