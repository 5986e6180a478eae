/** What the controls of the Pod Security Standards read and return. */
import type { Schemas } from "#model/objects/metadata.ts"
import type { GivenContainer, GivenPodSpec } from "#model/objects/pod.ts"

export interface Subject {
  readonly annotations: Readonly<Record<string, string>>
  readonly spec: GivenPodSpec
  /** The init, regular and ephemeral containers. */
  readonly containers: ReadonlyArray<GivenContainer>
  /** The minor version of the standards; Infinity for "latest". */
  readonly minor: number
}
export interface Breach {
  readonly reason: string
  readonly detail: string
}
export type Control = (subject: Subject) => Breach | undefined
export type SecurityContext = Schemas["io.k8s.api.core.v1.SecurityContext"]
type Texts = ReadonlyArray<string>

export const quoted = (texts: Texts): string => texts.map((text) => `"${text}"`).join(", ")
export const nounFor = (noun: string, items: ReadonlyArray<unknown>): string => (items.length === 1 ? noun : `${noun}s`)
/** `containers "a", "b"` */
export const named = (noun: string, names: Texts): string => `${nounFor(noun, names)} ${quoted(names)}`
export const users = (noun: string, names: Texts): string =>
  `${named(noun, names)} ${names.length === 1 ? "uses" : "use"}`
export const distinct = (texts: Texts): Texts => [...new Set(texts)].toSorted()

export const containersWith = ({ containers }: Subject, test: (context: SecurityContext) => unknown): Texts =>
  containers.filter(({ securityContext = {} }) => test(securityContext)).map(({ name }) => name)

/** `pod and container "a"`, or "" if no security context passes the test. */
export const settersOf = (subject: Subject, test: (context: SecurityContext) => unknown): string => {
  const setters = test(subject.spec.securityContext ?? {}) ? ["pod"] : []
  const names = containersWith(subject, test)
  if (names.length > 0) setters.push(named("container", names))
  return setters.join(" and ")
}

/** The forbidden values in the security contexts of the pod and its containers, and which of them set one. */
export const forbiddenIn = (
  subject: Subject,
  valuesOf: (context: SecurityContext) => Texts
): { readonly setters: string; readonly values: Texts } => ({
  setters: settersOf(subject, (context) => valuesOf(context).length > 0),
  values: distinct(
    [subject.spec, ...subject.containers].flatMap(({ securityContext }) => valuesOf(securityContext ?? {}))
  )
})

export const mustNotSet =
  (reason: string, setting: string, test: (context: SecurityContext) => unknown): Control =>
  (subject) => {
    const setters = settersOf(subject, test)
    return setters === "" ? undefined : { reason, detail: `${setters} must not set ${setting}` }
  }

export const hasUserNamespace = ({ minor, spec }: Subject): boolean => minor >= 35 && spec.hostUsers === false
export const unless =
  (isExempt: (subject: Subject) => boolean, control: Control): Control =>
  (subject) =>
    isExempt(subject) ? undefined : control(subject)
