/** What one command has cost, with its children. */
export interface Cost {
  readonly cpuSeconds: number;
  readonly peakMiB: number;
  readonly exit: number;
  readonly inputBytes: number;
}

export const sizeFactor = 10;

/** Differences below these are noise. */
const least = { cpuSeconds: 0.1, peakMiB: 10 };

/** By what factor a cost grows, apart from that of merely starting. */
export function growthOf(field: keyof typeof least, start: Cost, usual: Cost, large: Cost): number {
  return Math.max(0, large[field] - start[field]) / Math.max(least[field], usual[field] - start[field]);
}

/** The costs that grow more than twice as fast as the input. */
export function excessesOf(start: Cost, usual: Cost, large: Cost): readonly string[] {
  // The reads of a set that is ten times as large are longer, too.
  const input = Math.max(sizeFactor, large.inputBytes / Math.max(1, usual.inputBytes));
  const names = { cpuSeconds: "time", peakMiB: "memory" } as const;
  return (["cpuSeconds", "peakMiB"] as const)
    .filter((field) => growthOf(field, start, usual, large) > 2 * input)
    .map((field) => names[field]);
}
