/* The words of a command line, which the terminal and the page both print. */

/** An argument, quoted for a shell if necessary. */
export function shellQuote(word: string): string {
  // Nothing can be escaped inside single quotes, so it's becomes 'it'\''s'.
  return /^[\w.,:/=@+-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

/** Whether a word names a module, such as `./my-model.js`, rather than something built in. */
export function isModule(word: string): boolean {
  return /[./\\]/.test(word) && !word.startsWith("-");
}
