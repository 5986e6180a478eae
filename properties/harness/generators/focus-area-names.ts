/** The names of the areas in focus-areas.ts. They are separate so that the help can list them without loading it. */
export const focusAreaNames = [
  "services", "jobs", "deployments", "budgets", "quotas", "owners", "namespaces", "room", "probes", "balancers",
  "programs", "manifests", "volumes", "nodes", "outages", "evictions", "endings", "elections",
  "statefulsets", "daemonsets", "cronjobs", "autoscalers"
] as const
export type FocusArea = (typeof focusAreaNames)[number]
