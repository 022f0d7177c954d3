import type { DefectId } from "../../../model/index.ts";
import type { Exhibit } from "../museum/index.ts";

/** The result of running the model's counterexample for a defect on stock servers. */
export interface Confirmation extends Pick<Exhibit, "outcome" | "measured" | "fixedStopsAt"> {
  readonly id: DefectId;
  /** A release that the same steps do not harm; by default the first with the fix. */
  readonly fixed?: string;
}

/** The newest defect first. */
export const confirmations: readonly Confirmation[] = [
  {
    id: 4925,
    outcome: "violated",
    measured: [
      { release: "3.9.3", shown: 10, runs: 10 },
      { release: "3.9.4", shown: 0, runs: 3 },
    ],
  },
  {
    id: 4785,
    outcome: "violated",
    // 3.9.3 has ZOOKEEPER-4925, which the same steps show.
    fixed: "3.9.4",
    measured: [
      { release: "3.8.6", shown: 9, runs: 10 },
      { release: "3.9.4", shown: 0, runs: 3 },
    ],
  },
  {
    id: 4712,
    outcome: "violated",
    // 3.9.3 has ZOOKEEPER-4925.
    fixed: "3.9.4",
    // With the fix, A waits for the thread that the steps hold.
    fixedStopsAt: "wait for DIFF,TRUNC,SNAP from B to A",
    measured: [
      { release: "3.8.6", shown: 10, runs: 10 },
      { release: "3.9.4", shown: 0, runs: 2 },
    ],
  },
  {
    id: 4646,
    outcome: "violated",
    measured: [
      { release: "3.8.4", shown: 10, runs: 10 },
      { release: "3.8.5", shown: 0, runs: 3 },
    ],
  },
  {
    id: 4643,
    outcome: "violated",
    measured: [
      { release: "3.8.4", shown: 10, runs: 10 },
      { release: "3.8.5", shown: 0, runs: 3 },
    ],
  },
  {
    id: 4394,
    outcome: "known-defect",
    measured: [
      { release: "3.8.6", shown: 10, runs: 10 },
      { release: "3.9.3", shown: 0, runs: 3 },
    ],
  },
  {
    id: 3911,
    outcome: "violated",
    // 3.6.3 has ZOOKEEPER-4785, which the same steps show.
    fixed: "3.9.4",
    measured: [
      { release: "3.6.2", shown: 9, runs: 10 },
      { release: "3.9.4", shown: 0, runs: 3 },
    ],
  },
  {
    id: 3642,
    outcome: "violated",
    measured: [
      { release: "3.6.2", shown: 10, runs: 10 },
      { release: "3.6.3", shown: 0, runs: 2 },
    ],
  },
  {
    id: 3023,
    outcome: "known-defect",
    measured: [
      { release: "3.9.2", shown: 10, runs: 10 },
      { release: "3.9.3", shown: 0, runs: 2 },
    ],
  },
  {
    id: 2845,
    outcome: "violated",
    measured: [
      { release: "3.4.11", shown: 10, runs: 10 },
      { release: "3.4.12", shown: 0, runs: 3 },
    ],
  },
  {
    id: 2355,
    outcome: "violated",
    measured: [
      { release: "3.4.10", shown: 10, runs: 10 },
      { release: "3.4.11", shown: 0, runs: 3 },
    ],
  },
];
