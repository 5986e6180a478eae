/**
 * The defaults and validation of PriorityLevelConfigurations.
 * Source: kubernetes apis/flowcontrol {v1/defaults.go,validation}, v1.36.
 * Deviates: The mandatory level "catch-all" may have any valid spec. (row lenient-validation)
 */
import { type Causes, invalidValue, required } from "#model/objects/causes.ts"
import { forbiddenIf, ifPresent, invalidIf, requiredChoice } from "#model/objects/field-rules.ts"
import type { ObjectMeta } from "#model/objects/metadata.ts"

interface Shares {
  readonly nominalConcurrencyShares?: number
  readonly lendablePercent?: number
}
interface Queuing {
  readonly queues?: number
  readonly handSize?: number
  readonly queueLengthLimit?: number
}
interface LimitResponse {
  readonly type?: string
  readonly queuing?: Queuing
}
interface Limited extends Shares {
  readonly borrowingLimitPercent?: number
  readonly limitResponse?: LimitResponse
}
interface Spec {
  readonly type?: string
  readonly exempt?: Shares
  readonly limited?: Limited
}
interface PriorityLevel {
  readonly metadata: ObjectMeta
  readonly spec?: Spec
}

const queues_max = 10_000_000
const entropy_bits_max = 60

const defaultQueuing = ({ handSize, queueLengthLimit, queues }: Queuing): Queuing => ({
  queues: queues || 64,
  handSize: handSize || 8,
  queueLengthLimit: queueLengthLimit || 50
})

const defaultLimited = ({ limitResponse = {}, ...rest }: Limited): Limited => ({
  nominalConcurrencyShares: 30,
  lendablePercent: 0,
  ...rest,
  limitResponse: { ...limitResponse, ...(limitResponse.queuing && { queuing: defaultQueuing(limitResponse.queuing) }) }
})

export const defaultPriorityLevel = (given: PriorityLevel): PriorityLevel => {
  const { exempt, limited } = given.spec ?? {}
  const spec = {
    ...given.spec,
    ...(limited && { limited: defaultLimited(limited) }),
    ...(exempt && { exempt: { nominalConcurrencyShares: 0, lendablePercent: 0, ...exempt } })
  }
  return { ...given, spec }
}

const validateShares = (
  { lendablePercent: percent = 0, nominalConcurrencyShares: shares = 0 }: Shares,
  field: string
): Causes => [
  ...invalidIf(shares < 0, `${field}.nominalConcurrencyShares`, shares, "must be a non-negative integer"),
  ...invalidIf(
    percent < 0 || percent > 100,
    `${field}.lendablePercent`,
    percent,
    "must be between 0 and 100, inclusive"
  )
]

const validateHandSize = (handSize: number, queues: number, field: string): Causes => {
  if (handSize <= 0) return [invalidValue(field, handSize, "must be positive")]
  if (handSize > queues) return [invalidValue(field, handSize, `should not be greater than queues (${queues})`)]
  const rule = `required entropy bits of deckSize ${queues} and handSize ${handSize} should not be greater than`
  return invalidIf(Math.log2(queues) * handSize > entropy_bits_max, field, handSize, `${rule} ${entropy_bits_max}`)
}

const validateQueuing = ({ handSize = 0, queueLengthLimit = 0, queues = 0 }: Queuing, field: string): Causes => [
  ...invalidIf(queueLengthLimit <= 0, `${field}.queueLengthLimit`, queueLengthLimit, "must be positive"),
  ...invalidIf(queues <= 0, `${field}.queues`, queues, "must be positive"),
  ...invalidIf(queues > queues_max, `${field}.queues`, queues, `must not be greater than ${queues_max}`),
  ...validateHandSize(handSize, queues, `${field}.handSize`)
]

const validateResponse = ({ queuing, type }: LimitResponse, field: string): Causes => {
  const at = `${field}.queuing`
  if (type === "Reject")
    return forbiddenIf(queuing !== undefined, at, "must be nil if limited.limitResponse.type is not Limited")
  if (type !== "Queue") return requiredChoice(`${field}.type`, type, ["Queue", "Reject"])
  if (queuing === undefined) return [required(at, "must not be empty if limited.limitResponse.type is Limited")]
  return validateQueuing(queuing, at)
}

const validateLimited = (limited: Limited | undefined, field: string): Causes => {
  if (limited === undefined) return [required(field, "must not be empty when type is Limited")]
  const { borrowingLimitPercent: percent = 0, limitResponse = {} } = limited
  return [
    ...validateShares(limited, field),
    ...validateResponse(limitResponse, `${field}.limitResponse`),
    ...invalidIf(percent < 0, `${field}.borrowingLimitPercent`, percent, "if specified, must be a non-negative integer")
  ]
}

const validateOfType = ({ exempt, limited, type }: Spec): Causes => {
  if (type === "Exempt") {
    return [
      ...forbiddenIf(limited !== undefined, "spec.limited", "must be nil if the type is not Limited"),
      ...ifPresent(exempt, "spec.exempt", validateShares)
    ]
  }
  if (type !== "Limited") return requiredChoice("spec.type", type, ["Exempt", "Limited"])
  return [
    ...forbiddenIf(exempt !== undefined, "spec.exempt", "must be nil if the type is Limited"),
    ...validateLimited(limited, "spec.limited")
  ]
}

export const validatePriorityLevel = ({ metadata: { name }, spec = {} }: PriorityLevel): Causes => [
  ...invalidIf(
    (name === "exempt") !== (spec.type === "Exempt"),
    "spec.type",
    spec.type ?? "",
    "must be 'Exempt' if and only if `name` is 'exempt'"
  ),
  ...validateOfType(spec)
]
