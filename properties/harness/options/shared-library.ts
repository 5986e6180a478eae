/**
 * The module that a user's module gets when it imports "plimsoll". Each entry point shares its own copy of the library,
 * which is loaded already and needs no installation beside the user's module.
 */
type LoadLibrary = () => Promise<object>

let loadLibrary: LoadLibrary | undefined

export const shareLibrary = (load: LoadLibrary): void => {
  loadLibrary = load
}

/** The shared modules by their specifiers. Without a shared library, "plimsoll" is resolved like any other package. */
export const sharedModules = async (): Promise<Record<string, object>> =>
  loadLibrary === undefined ? {} : { plimsoll: await loadLibrary() }
