/** The variable `authorizer` of admission policies. Source: apiserver pkg/cel/library/authz.go, v1.36. */
import type { Functions } from "#model/objects/cel/library.ts"
import { Typed } from "#model/objects/cel/values.ts"
import {
  accountUserName,
  type Action,
  actionOn,
  authorize,
  type Policy,
  type Requester,
  type ResourceAction,
  type Verdict
} from "#model/objects/rbac.ts"

interface Question {
  /** Undefined if every request is allowed. */
  readonly policy: Policy | undefined
  readonly user: Requester
  readonly action: Action
}
type Builder = Typed<Question>
type Decision = Typed<Verdict>

/** The variables `authorizer` and `authorizer.requestResource`. */
export const authorizerOf = (question: Question): Readonly<Record<string, Builder>> => ({
  authorizer: new Typed("authorizer", question),
  "authorizer.requestResource": new Typed("resourceCheck", question)
})

const narrowing =
  (part: keyof ResourceAction) =>
  ({ value }: Builder, text: string): Builder =>
    new Typed("resourceCheck", { ...value, action: { ...value.action, [part]: text } })

const asAccount = ({ value }: Builder, namespace: string, name: string): Builder => {
  const groups = ["system:serviceaccounts", `system:serviceaccounts:${namespace}`]
  return new Typed("authorizer", { ...value, user: { name: accountUserName(namespace, name), groups } })
}

const check = ({ value: { action, policy, user } }: Builder, verb: string): Decision =>
  new Typed(
    "decision",
    policy === undefined ? { allowed: true, reason: "" } : authorize(policy, user, { ...action, verb })
  )

export const authorizerFunctions: Functions = {
  ".serviceAccount(authorizer, string, string): authorizer": asAccount,
  ".path(authorizer, string): pathCheck": ({ value }: Builder, path) =>
    new Typed("pathCheck", { ...value, action: { path } }),
  ".group(authorizer, string): groupCheck": ({ value }: Builder, group) =>
    new Typed("groupCheck", { ...value, action: actionOn("", group, "") }),
  ".resource(groupCheck, string): resourceCheck": narrowing("resource"),
  ".subresource(resourceCheck, string): resourceCheck": narrowing("subresource"),
  ".namespace(resourceCheck, string): resourceCheck": narrowing("namespace"),
  ".name(resourceCheck, string): resourceCheck": narrowing("name"),
  // RBAC ignores selectors, and never fails.
  ".fieldSelector(resourceCheck, string): resourceCheck": (builder: Builder) => builder,
  ".labelSelector(resourceCheck, string): resourceCheck": (builder: Builder) => builder,
  ".errored(decision): bool": () => false,
  ".error(decision): string": () => "",
  ".check(pathCheck|resourceCheck, string): decision": check,
  ".allowed(decision): bool": ({ value }: Decision) => value.allowed,
  ".reason(decision): string": ({ value }: Decision) => value.reason
}
