/** A case of the API server's suite: HTTP requests in order, and what each response must have. */
import type { ApiServerRequirement } from "#model/steps/api-server.ts"

/** In its strings, `$case` is the case's namespace, and "{{NAME.PATH}}" is a part of the response kept as NAME. */
export interface HttpCall {
  readonly method: string
  readonly path: string
  readonly contentType?: string
  readonly body?: unknown
  /** The name under which the response, or the stream of a watch, is kept. */
  readonly keep?: string
}

/** By the requirement that asks for it: a pattern of pattern.ts. They are checked in order. */
export type Demands = Readonly<Partial<Record<ApiServerRequirement, unknown>>>

export interface Exchange {
  readonly request: HttpCall
  /** The requirement that asks for the status code. */
  readonly requirement: ApiServerRequirement
  readonly code: number
  /** Of the response's body. */
  readonly has: Demands
}

/** Reads the next events of a watch. */
export interface Reading {
  /** The name under which the watch is kept. */
  readonly watch: string
  readonly count: number
  /** The requirement that asks for that many events. */
  readonly requirement: ApiServerRequirement
  /** Of the list of those events. */
  readonly has: Demands
}

export type Check = Exchange | Reading

export interface ProtocolSituation {
  readonly name: string
  readonly checks: ReadonlyArray<Check>
}

export interface ProtocolCase extends ProtocolSituation {
  readonly id: string
  readonly group: string
}

export const isWatch = ({ path }: HttpCall): boolean => /[?&]watch=true\b/.test(path)

export const requirementsOfChecks = ({ checks }: ProtocolSituation): ReadonlyArray<string> => [
  ...new Set(checks.flatMap(({ has, requirement }) => [requirement, ...Object.keys(has)]))
]
