/**
 * Validates names, label keys and label values. Each function returns Kubernetes' error messages. Source: apimachinery
 * api/validate/content {dns,kube}.go, api/validation/generic.go, v1.36.
 */
type Complaints = ReadonlyArray<string>

const label = "[a-z0-9]([-a-z0-9]*[a-z0-9])?"
const subdomain = `${label}(\\.${label})*`
const key = "([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]"
const value = `(${key})?`
const anchored = (format: string): RegExp => new RegExp(`^${format}$`)
const labelPattern = anchored(label)
const subdomainPattern = anchored(subdomain)
const keyPattern = anchored(key)
const valuePattern = anchored(value)

const label_max = 63
const subdomain_max = 253

const atMost = (most: number): string => `must be no more than ${most} characters`
const example = (text: string, format: string, ...examples: ReadonlyArray<string>): string =>
  `${text} (e.g. ${examples.map((one) => `'${one}', `).join(" or ")}regex used for validation is '${format}')`

/** Caches valid strings, because the same few come with every write. */
const remembered = (complain: (text: string) => Complaints): ((text: string) => Complaints) => {
  const validTexts = new Set<string>()
  const validTexts_max = 10_000
  return (text) => {
    if (validTexts.has(text)) return []
    const messages = complain(text)
    if (messages.length === 0) {
      if (validTexts.size >= validTexts_max) validTexts.clear()
      validTexts.add(text)
    }
    return messages
  }
}

export const dnsSubdomain = remembered((text) => [
  ...(text.length > subdomain_max ? [atMost(subdomain_max)] : []),
  ...(subdomainPattern.test(text) ? [] : [example("a lowercase RFC 1123 subdomain must consist of lower case "
    + "alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character", subdomain,
  "example.com")])
])

export const dnsLabel = remembered((text) => [
  ...(text.length > label_max ? [atMost(label_max)] : []),
  ...(labelPattern.test(text) ? [] : subdomainPattern.test(text) ? ["must not contain dots"]
    : [example("a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start "
      + "and end with an alphanumeric character", label, "my-name", "123-abc")])
])

/** Validates a fully qualified domain name, such as "a.b" or "a.b.". */
export const fullyQualified = (text: string): Complaints => {
  const name = text.endsWith(".") ? text.slice(0, -1) : text
  const messages = dnsSubdomain(name)
  return messages.length > 0 ? [messages.join(",")]
    : name.includes(".") ? [] : ["should be a domain with at least two segments separated by dots"]
}

const keyWords = "must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an "
  + "alphanumeric character"
const keyExamples = ["MyName", "my.name", "123-abc"]

/** "name" or "domain/name", for labels, annotations, finalizers and conditions. */
export const qualifiedName = remembered((text) => {
  const parts = text.split("/")
  if (parts.length > 2) {
    return [`${example(`a valid label key ${keyWords}`, key, ...keyExamples)} with an optional DNS subdomain prefix `
      + "and '/' (e.g. 'example.com/MyName')"]
  }
  const name = parts.at(-1)!
  const prefix = parts.length === 2 ? parts[0]! : undefined
  return [
    ...(prefix === undefined ? [] : prefix === "" ? ["prefix part must be non-empty"]
      : dnsSubdomain(prefix).map((one) => `prefix part ${one}`)),
    ...(name === "" ? ["name part must be non-empty"]
      : name.length > label_max ? [`name part ${atMost(label_max)}`] : []),
    ...(keyPattern.test(name) ? [] : [`name part ${example(keyWords, key, ...keyExamples)}`])
  ]
})

export const labelValue = remembered((text) => [
  ...(text.length > label_max ? [atMost(label_max)] : []),
  ...(valuePattern.test(text) ? [] : [example("a valid label must be an empty string or consist of alphanumeric "
    + "characters, '-', '_' or '.', and must start and end with an alphanumeric character", value,
  "MyValue", "my_value", "12345")])
])

/** A prefix may end with a dash. Kubernetes replaces it and the character before it (maskTrailingDash). */
export const asPrefix = (complain: (text: string) => Complaints) => (prefix: string): Complaints =>
  complain(prefix.endsWith("-") && prefix.length > 1 ? `${prefix.slice(0, -2)}a` : prefix)

/** Validates a name as a path segment. Source: ValidatePathSegmentName. */
export const pathSegment = (text: string): Complaints => text === "." || text === ".." ? [`may not be '${text}'`]
  : ["/", "%"].filter((one) => text.includes(one)).map((one) => `may not contain '${one}'`)

/** Source: IsDomainPrefixedPath. */
export const domainPrefixedPath = (text: string): Complaints => {
  const [, host, path = ""] = /^([^/]+)\/(.+)$/s.exec(text) ?? []
  if (host === undefined) return ["must be a domain-prefixed path (such as \"acme.io/foo\")"]
  const format = "[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+"
  const ofPath = anchored(format).test(path) ? [] : [`Invalid path (regex used for validation is '${format}')`]
  return [...dnsSubdomain(host), ...ofPath]
}
