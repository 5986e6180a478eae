/** A reference to an API object, as violations and reports hold it. */

export interface ObjectRef {
  readonly kind: string
  readonly namespace?: string
  readonly name: string
  readonly uid?: string
}

/** "Pod default/web-1". */
export const refText = ({ kind, name, namespace }: ObjectRef): string =>
  namespace === undefined ? `${kind} ${name}` : `${kind} ${namespace}/${name}`
