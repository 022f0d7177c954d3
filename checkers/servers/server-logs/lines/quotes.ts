const charactersMax = 300;

export function shortened(text: string): string {
  const line = text.replaceAll(/\s+/g, " ").trim();
  return line.length <= charactersMax ? line : `${line.slice(0, charactersMax)}…`;
}

/** The same error names different zxids, addresses and threads each time. */
export function withoutNumbers(text: string): string {
  return shortened(text).replaceAll(/(0x)?[0-9a-f]*\d[0-9a-f]*/g, "N");
}
