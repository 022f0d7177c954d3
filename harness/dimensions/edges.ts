import type { Dimension } from "./dimension.ts";

/** Numbers near the end of their range. */
export const edgeDimensions: readonly Dimension[] = [
  {
    name: "high-ids",
    summary: "the servers' ids begin at 201, so the ids of sessions are negative",
    share: 0.15,
    draw: () => ({ options: { firstId: 201 } }),
  },
];
