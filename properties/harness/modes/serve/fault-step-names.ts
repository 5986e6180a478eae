/** The steps of scenarios that `plimsoll fault` takes. */
export const faultStepNames = [
  "loseNode",
  "loseZone",
  "partition",
  "killContainers",
  "loseControlPlane",
  "loseRegistry",
  "inject",
  "heal"
] as const
