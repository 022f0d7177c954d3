/**
 * What can break a rule. With "data", a server that works correctly on wrong data can: it has lost a transaction, or kept one
 * that was never committed. With "conduct", no such data explain it.
 */
export type Nature = "data" | "conduct";

/** The rules that a history of clients can break, one row for each. */
export const historyKinds = {
  /** Responses lack a write that was acknowledged. */
  "lost-write": "data",
} as const;

export type HistoryFindingKind = keyof typeof historyKinds;
