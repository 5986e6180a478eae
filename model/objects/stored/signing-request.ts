/**
 * The validation of CertificateSigningRequests.
 * Source: kubernetes apis/certificates/validation, apis/core/validation/names.go ValidateSignerName, v1.36.
 * Deviates: Of a request, only the type of its PEM block is checked. A status is not validated, and the API server
 * does not record the requester in the spec. (row lenient-validation)
 */
import { type Causes, each, invalidValue, oneOf, required, tooLong } from "#model/objects/causes.ts"
import { duplicateIf, eachItem, invalidIf, requiredIf } from "#model/objects/field-rules.ts"
import { dnsLabel, dnsSubdomain } from "#model/objects/names.ts"

interface SigningRequest {
  readonly spec?: {
    readonly request?: string
    readonly signerName?: string
    readonly usages?: ReadonlyArray<string>
    readonly expirationSeconds?: number
  }
}

const knownUsages = [
  "any",
  "cert sign",
  "client auth",
  "code signing",
  "content commitment",
  "crl sign",
  "data encipherment",
  "decipher only",
  "digital signature",
  "email protection",
  "encipher only",
  "ipsec end system",
  "ipsec tunnel",
  "ipsec user",
  "key agreement",
  "key encipherment",
  "microsoft sgc",
  "netscape sgc",
  "ocsp signing",
  "s/mime",
  "server auth",
  "signing",
  "timestamping"
]
const signer = "spec.signerName"
const domain_max = 253
const signerName_max = 571

const firstPemType = (base64: string): string | undefined =>
  /^-----BEGIN (.*)-----\s[^]*?^-----END \1-----/m.exec(atob(base64))?.[1]

/** Only the first invalid label counts. */
const validateLabelsOf = (text: string, format: typeof dnsLabel): Causes => {
  const label = text.split(".").find((one) => format(one).length > 0)
  if (label === undefined) return []
  return each(
    signer,
    text,
    format(label).map((complaint) => `validating label "${label}": ${complaint}`)
  )
}

const validateSigner = (name: string): Causes => {
  if (name === "") return [required(signer)]
  if (name === "kubernetes.io/legacy-unknown") {
    return [invalidValue(signer, name, "the legacy signerName is not allowed via this API version")]
  }
  const [domain = "", path, more] = name.split("/")
  if (path === undefined || more !== undefined) {
    return [
      invalidValue(signer, name, "must be a fully qualified domain and path of the form 'example.com/signer-name'")
    ]
  }
  return [
    ...(domain.length > domain_max ? [tooLong(signer, domain_max)] : []),
    ...validateLabelsOf(domain, dnsLabel),
    ...invalidIf(
      !domain.includes("."),
      signer,
      domain,
      "should be a domain with at least two segments separated by dots"
    ),
    ...validateLabelsOf(path, dnsSubdomain),
    ...(name.length > signerName_max ? [tooLong(signer, signerName_max)] : [])
  ]
}

export const validateSigningRequest = ({ spec = {} }: SigningRequest): Causes => {
  const { expirationSeconds = Infinity, request, signerName = "", usages = [] } = spec
  const isRequest = firstPemType(request ?? "") === "CERTIFICATE REQUEST"
  return [
    ...invalidIf(!isRequest, "spec.request", request, "PEM block type must be CERTIFICATE REQUEST"),
    ...requiredIf(usages.length === 0, "spec.usages"),
    ...eachItem(usages, "spec.usages", (usage, at) => oneOf(at, usage, knownUsages)),
    ...eachItem(usages, "spec.usages", (usage, at, index) => duplicateIf(usages.indexOf(usage) < index, at, usage)),
    ...validateSigner(signerName),
    ...invalidIf(
      expirationSeconds < 600,
      "spec.expirationSeconds",
      expirationSeconds,
      "may not specify a duration less than 600 seconds (10 minutes)"
    )
  ]
}

/** An update cannot change the spec, and the API server ignores the attempt. */
export const withStoredSpec = (given: SigningRequest, { spec }: SigningRequest): object => ({ ...given, spec })
