import type { Dimension } from "./dimension.ts";

/** What the clients do. */
export const loadDimensions: readonly Dimension[] = [
  {
    name: "few-clients",
    summary: "1 to 3 clients",
    share: 0.15,
    draw: (random) => ({ options: { clients: random.between(1, 3) } }),
  },
  {
    name: "many-clients",
    summary: "20 to 50 clients",
    share: 0.2,
    excludes: ["few-clients"],
    draw: (random) => ({ options: { clients: random.between(20, 50) } }),
  },
  {
    name: "lone-check",
    summary: "a check outside a multi, which corrupts the logs of older releases",
    share: 0.25,
    workloads: ["api"],
    isQuiet: true,
    draw: () => ({ workloadOptions: { loneCheck: "1" } }),
  },
];
