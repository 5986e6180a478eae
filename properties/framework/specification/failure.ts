/** An attempt of a component that has failed. */

export interface Failure {
  readonly at_ms: number
  /** When the back-off that it allows ends. */
  readonly retry_ms: number
  /** True if the API server refused the request for its content, and no fault was in force. */
  readonly isRefusal: boolean
  /** True if that refusal calls the object invalid. */
  readonly isInvalid?: boolean
  /** True if that refusal is one after which a sync goes on to write its subject's status. */
  readonly allowsStatus?: boolean
}
