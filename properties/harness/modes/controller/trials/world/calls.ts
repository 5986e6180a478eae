/** What a controller has sent to other servers than the API server in one step. */
import { leavesOf } from "#harness/modes/controller/trials/intent.ts"
import { jsonIn } from "#harness/modes/controller/trials/world/collections.ts"
import type { OutgoingRequest } from "#harness/modes/controller/trials/world/protocols.ts"

/** By request, as "POST api.example.com:443 /users": the parts of what was sent, as "PATH=VALUE". */
export type Sent = ReadonlyMap<string, ReadonlySet<string>>

export interface CallRecord {
  /** How often each request was sent. A connection without HTTP is "CONNECT HOST:PORT". */
  readonly counts: ReadonlyMap<string, number>
  readonly sent: Sent
  /** By "HOST:PORT": why the last attempt to reach it failed. */
  readonly failures: ReadonlyMap<string, string>
  /** The requests that got a default answer. */
  readonly guessed: ReadonlySet<string>
}

const parts_max = 500
const part_max = 300
const incidentalHeader = /^(:|content-length|host|date|user-agent|accept-encoding|traceparent)/

/** A command in a pod is the request "EXEC NAME.NAMESPACE.pod COMMAND". */
export const execVerb = "EXEC"
export const isExec = (request: string): boolean => request.startsWith(`${execVerb} `)

/** False if the controller has only run commands in pods. */
export const hasServerContact = ({ counts, failures }: CallRecord): boolean =>
  failures.size > 0 || ![...counts.keys()].every(isExec)

export const hasContact = ({ counts, failures }: CallRecord): boolean => counts.size + failures.size > 0

export const partsOf = ({ body, headers, query }: OutgoingRequest): ReadonlyArray<string> => {
  const own = Object.entries(headers).filter(([name]) => !incidentalHeader.test(name))
  const content = jsonIn(body) ?? body.toString("latin1").split(/[&\n]/)
  const leaves = leavesOf({ body: content, query: Object.fromEntries(query), headers: Object.fromEntries(own) })
  return leaves.map(({ path, value }) => `${path}=${value}`)
}

export class Calls implements CallRecord {
  readonly counts = new Map<string, number>()
  readonly sent = new Map<string, Set<string>>()
  readonly failures = new Map<string, string>()
  readonly guessed = new Set<string>()

  /** Returns which one of those requests it is. */
  count(request: string): number {
    const nth = (this.counts.get(request) ?? 0) + 1
    this.counts.set(request, nth)
    return nth
  }

  addParts(request: string, parts: ReadonlyArray<string>): void {
    const known = this.sent.get(request) ?? new Set()
    for (const part of parts) if (known.size < parts_max) known.add(part.slice(0, part_max))
    this.sent.set(request, known)
  }
}

const pathOf = (part: string): string => part.slice(0, part.indexOf("="))

/** "REQUEST PATH" of what differs in the requests that both have. */
export const differingParts = (first: Sent, second: Sent): ReadonlyArray<string> =>
  [...first].flatMap(([request, parts]) => {
    const others = second.get(request) ?? parts
    const differing = [...parts, ...others].filter((part) => !parts.has(part) || !others.has(part))
    return [...new Set(differing.map((part) => `${request} ${pathOf(part)}`))]
  })
