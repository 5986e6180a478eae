/** The names of the areas in focus-areas.ts. They are separate so that the help can list them without loading it. */
export const focusAreaNames = [
  "services",
  "jobs",
  "deployments",
  "budgets",
  "quotas",
  "owners",
  "namespaces",
  "preemption",
  "probes",
  "balancers",
  "programs",
  "static-pods",
  "volumes",
  "nodes",
  "outages",
  "evictions",
  "termination",
  "elections",
  "statefulsets",
  "daemonsets",
  "cronjobs",
  "autoscalers",
  "devices"
] as const
export type FocusArea = (typeof focusAreaNames)[number]
