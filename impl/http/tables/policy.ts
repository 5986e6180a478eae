/**
 * The rows of the kinds that limit or permit: budgets, quotas, priorities, RBAC, certificates, admission and flow
 * control. Source: kubernetes pkg/printers/internalversion, v1.36.
 */
import {
  type Api, conditionOf, humanDuration, nameAndCreation, none, pathCell, type Printer, type Printers, selectorCell,
  unset
} from "#impl/http/tables/cells.ts"
import { ownValue } from "#model/objects/own.ts"

const quotaCells: Printer<Api<"core.v1.ResourceQuota">> = ({ status }, { age, name }) => {
  const resources = Object.keys(status?.hard ?? {}).sort()
  const usage = (ofLimits: boolean): string => resources.filter((one) => one.startsWith("limits.") === ofLimits)
    .map((one) => `${one}: ${ownValue(status?.used, one) ?? "0"}/${ownValue(status?.hard, one)}`).join(", ")
  return [name, usage(false), usage(true), age]
}

const roleBindingCells: Printer<Api<"rbac.v1.RoleBinding">> = ({ roleRef, subjects }, { age, name }) => [
  name, pathCell(roleRef?.kind, roleRef?.name), age,
  ...["User", "Group", "ServiceAccount"].map((kind) => (subjects ?? []).filter((one) => one.kind === kind)
    .map((one) => kind === "ServiceAccount" ? pathCell(one.namespace, one.name) : one.name).join(", "))]

const signingCells: Printer<Api<"certificates.v1.CertificateSigningRequest">> = ({ spec, status }, { age, name }) => {
  const has = (type: string): boolean => conditionOf(status, type) !== undefined
  const states = [["Denied", "Approved"].find(has) ?? "Pending", ...["Failed"].filter(has),
    ...status?.certificate ? ["Issued"] : []]
  return [name, age, spec?.signerName || none, spec?.username ?? "",
    spec?.expirationSeconds === undefined ? none : humanDuration(spec.expirationSeconds * 1_000), states.join(",")]
}

const webhookCells: Printer<{ readonly webhooks?: ReadonlyArray<unknown> }> = ({ webhooks }, { age, name }) =>
  [name, webhooks?.length ?? 0, age]

const paramKindCell = (param: Api<"admissionregistration.v1.ParamKind"> | undefined): string =>
  param ? pathCell(param.apiVersion, param.kind) : unset

/**
 * Deviates: The row of a policy binding has its selector as in a query, where Kubernetes prints its Go struct. No
 * property sees this, because it changes only a response to a read.
 */
const policyBindingCells: Printer<Api<"admissionregistration.v1.ValidatingAdmissionPolicyBinding">> = (
  { spec }, { age, name }
) => {
  const param = spec?.paramRef
  return [name, spec?.policyName ?? "",
    param?.name ? pathCell(param.namespace || "*", param.name) : param?.selector ? selectorCell(param.selector) : unset,
    age]
}

/** Absent numbers show the defaults of pkg/apis/flowcontrol/v1/defaults.go. */
const priorityLevelCells: Printer<Api<"flowcontrol.v1.PriorityLevelConfiguration">> = ({ spec }, { age, name }) => {
  const queuing = spec?.limited?.limitResponse?.queuing
  return [name, spec?.type ?? "", spec?.limited ? spec.limited.nominalConcurrencyShares ?? 30 : none,
    ...queuing ? [queuing.queues || 64, queuing.handSize || 8, queuing.queueLengthLimit || 50] : [none, none, none],
    age]
}

export const policyPrinters: Printers = {
  poddisruptionbudgets: ({ spec, status }: Api<"policy.v1.PodDisruptionBudget">, { age, name }) => [
    name, String(spec?.minAvailable ?? "N/A"), String(spec?.maxUnavailable ?? "N/A"), status?.disruptionsAllowed ?? 0,
    age],
  priorityclasses: (object: Api<"scheduling.v1.PriorityClass">, { age, name }) => [
    name, object.value ?? 0, object.globalDefault ?? false, age, object.preemptionPolicy ?? ""],
  resourcequotas: quotaCells,
  limitranges: nameAndCreation,
  roles: nameAndCreation,
  clusterroles: nameAndCreation,
  rolebindings: roleBindingCells,
  clusterrolebindings: roleBindingCells,
  certificatesigningrequests: signingCells,
  mutatingwebhookconfigurations: webhookCells,
  validatingwebhookconfigurations: webhookCells,
  mutatingadmissionpolicies: ({ spec }: Api<"admissionregistration.v1.MutatingAdmissionPolicy">, { age, name }) => [
    name, spec?.mutations?.length ?? 0, paramKindCell(spec?.paramKind), age],
  validatingadmissionpolicies: ({ spec }: Api<"admissionregistration.v1.ValidatingAdmissionPolicy">, { age, name }) => [
    name, spec?.validations?.length ?? 0, paramKindCell(spec?.paramKind), age],
  mutatingadmissionpolicybindings: policyBindingCells,
  validatingadmissionpolicybindings: policyBindingCells,
  // Deviates: The table of FlowSchemas is in the order of the list. Kubernetes sorts it by matching precedence. No
  // property sees this, because it changes only a response to a read.
  flowschemas: ({ spec, status }: Api<"flowcontrol.v1.FlowSchema">, { age, name }) => [
    name, spec?.priorityLevelConfiguration?.name ?? "", spec?.matchingPrecedence || 1_000,
    spec?.distinguisherMethod?.type ?? none, age, conditionOf(status, "Dangling")?.status ?? "?"],
  prioritylevelconfigurations: priorityLevelCells
}
