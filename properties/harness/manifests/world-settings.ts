/** What plimsoll.yaml says about the servers that a controller calls, and about the logs and commands of its pods. */
import { Schema } from "effect"
import type { Exec } from "#impl/http/backend.ts"

const optional = Schema.optionalKey
const described = (description: string): Schema.String => Schema.NonEmptyString.annotate({ description })

const GivenResponse = Schema.Struct({
  method: optional(described("Such as GET (default: any)")),
  path: optional(described("Without the query. A * matches any text (default: any)")),
  status: optional(Schema.Int.check(Schema.isBetween({ minimum: 200, maximum: 599 }))),
  headers: optional(
    Schema.Record(
      Schema.String.check(Schema.isPattern(/^[\w-]+$/u)),
      Schema.String.check(Schema.isPattern(/^[ -~]*$/u))
    )
  ),
  body: optional(Schema.Unknown.annotate({ description: "A string is sent as it is, and anything else as JSON" }))
})
export type GivenResponse = typeof GivenResponse.Type

const GivenServer = Schema.Struct({
  host: described("HOST or HOST:PORT, NAME.NAMESPACE.svc or NAME.NAMESPACE.pod. A * matches any text"),
  responses: optional(Schema.Array(GivenResponse).annotate({ description: "The first that matches is sent" })),
  go: optional(described("A main package that listens there, and gets what no response matches")),
  args: optional(Schema.Array(Schema.String).annotate({ description: "The arguments of that program" }))
})
export type GivenServer = typeof GivenServer.Type

const GivenLog = Schema.Struct({
  pod: described("The pod's name. A * matches any text"),
  container: optional(described("The container's name (default: any)")),
  text: Schema.String
})
export type GivenLog = typeof GivenLog.Type

const GivenExec = Schema.Struct({
  pod: optional(described("The pod's name. A * matches any text (default: any)")),
  container: optional(described("The container's name (default: any)")),
  command: optional(described("The command and its arguments, joined by spaces. A * matches any text (default: any)")),
  stdout: optional(Schema.String),
  stderr: optional(Schema.String),
  exitCode: optional(Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: 255 })))
})
export type GivenExec = typeof GivenExec.Type

export const worldSettings = {
  servers: optional(Schema.Array(GivenServer).annotate({ description: "What a controller's requests get" })),
  podLogs: optional(Schema.Array(GivenLog).annotate({ description: "What a controller reads as a pod's log" })),
  podExecs: optional(
    Schema.Array(GivenExec).annotate({ description: "The results of a controller's commands in pods" })
  )
}

export const matchesPattern = (pattern: string, text: string): boolean => {
  const parts = pattern.split("*").map((part) => part.replace(/\W/g, "\\$&"))
  return new RegExp(`^${parts.join(".*")}$`, "is").test(text)
}

export const givenLog = (logs: ReadonlyArray<GivenLog>, pod: string, container: string): string | undefined =>
  logs.find((log) => matchesPattern(log.pod, pod) && matchesPattern(log.container ?? "*", container))?.text

export const givenExec = (execs: ReadonlyArray<GivenExec>, exec: Exec): GivenExec | undefined =>
  execs.find(
    ({ command = "*", container = "*", pod = "*" }) =>
      matchesPattern(pod, exec.pod) &&
      matchesPattern(container, exec.container) &&
      matchesPattern(command, exec.command.join(" "))
  )

/** APIs differ in these two ways, and a client can read only one form. */
export interface Dialect {
  /** True if a list is a field of an object. */
  readonly wrapsLists: boolean
  readonly hasNumericIds: boolean
}

/** How the hosts behave for which plimsoll.yaml says nothing. */
export const worldNames = [
  "answers",
  "answers-wrapped",
  "answers-numeric",
  "answers-wrapped-numeric",
  "refuses"
] as const
export type WorldName = (typeof worldNames)[number]

export const dialectOf = (name: WorldName): Dialect => ({
  wrapsLists: name.includes("wrapped"),
  hasNumericIds: name.includes("numeric")
})

/** Plain data, so that it can be sent to a worker. */
export interface WorldPlan {
  readonly name: WorldName
  /** `command` is present if the server has a Go package. */
  readonly servers: ReadonlyArray<GivenServer & { readonly command?: ReadonlyArray<string> }>
  readonly podLogs: ReadonlyArray<GivenLog>
  readonly podExecs: ReadonlyArray<GivenExec>
  /** True if this world does not satisfy the controller even for the samples. Absent until that is known. */
  readonly hinders?: boolean
  /** True if the controller calls a server for the samples. */
  readonly isCalled?: boolean
}

export const defaultWorld: WorldPlan = { name: "answers", servers: [], podLogs: [], podExecs: [] }
