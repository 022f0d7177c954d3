import type { Outcome } from "../../../checkers/index.ts";

/** The exit codes of every command. */
export const exitCodes = {
  holds: 0,
  violated: 1,
  unknown: 2,
  "known-defect": 3,
  usage: 64,
  internal: 70,
} as const;

export function exitCodeOf(outcome: Outcome): number {
  return exitCodes[outcome];
}
