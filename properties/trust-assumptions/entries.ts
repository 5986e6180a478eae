/** The trust assumptions of some components' properties, by property id. */
export interface Words {
  /** The events of the component under test that the property trusts, and the checks that cover them. */
  readonly taken: Readonly<Record<string, string>>
  /** The events that it trusts, and the properties over outcomes that fail if a false report hides harm. */
  readonly witnessed?: Readonly<Record<string, { readonly trusts: string; readonly by: ReadonlyArray<string> }>>
  /** The events that it trusts although no check covers them, and why the trace has nothing to compare them with. */
  readonly unchecked: Readonly<Record<string, string>>
}
