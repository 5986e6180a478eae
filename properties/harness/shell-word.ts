/** Quotes a text so that a POSIX shell reads it as one word, and expands nothing in it. */
export const shellWord = (word: string): string =>
  /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`
