/** The codes of the characters that structure EDN and JSON. Parsers compare codes, which is faster. */
export const ascii = {
  tab: 9,
  lineFeed: 10,
  carriageReturn: 13,
  space: 32,
  quote: 34,
  hash: 35,
  openParenthesis: 40,
  closeParenthesis: 41,
  comma: 44,
  minus: 45,
  zero: 48,
  colon: 58,
  semicolon: 59,
  openBracket: 91,
  backslash: 92,
  closeBracket: 93,
  caret: 94,
  openBrace: 123,
  closeBrace: 125,
} as const;

/** In EDN, a comma is white space too. */
export function isWhitespace(code: number): boolean {
  return code === ascii.space || (code >= ascii.tab && code <= ascii.carriageReturn) || code === ascii.comma;
}

export function opensCollection(code: number): boolean {
  return code === ascii.openBrace || code === ascii.openBracket || code === ascii.openParenthesis;
}

export function closesCollection(code: number): boolean {
  return code === ascii.closeBrace || code === ascii.closeBracket || code === ascii.closeParenthesis;
}
