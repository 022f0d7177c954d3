import type { MessageEvent } from "../../model/index.ts";

/** The first event that the Zab model does not explain. */
export interface Deviation {
  /** Position among the events. */
  readonly at: number;
  readonly event: MessageEvent;
  readonly server: number;
  /** What the server did, and what the protocol allows. */
  readonly text: string;
  /** Numbers of known defects that make a server do this. */
  readonly issues: readonly number[];
}

/** A server did what the model does not allow. */
export class Impossible extends Error {
  readonly server: number;
  readonly issues: readonly number[];
  constructor(server: number, text: string, issues: readonly number[] = []) {
    super(text);
    this.server = server;
    this.issues = issues;
  }
}

type Misdeed = "changeHistories" | "leaveOut" | "hurry" | "forgetEpoch" | "keepTooMuch";

/** Known defects, by their symptom. The server's release and log show which of them is possible. */
export const defectsThat: Readonly<Record<Misdeed, readonly number[]>> = {
  changeHistories: [2355, 2845, 3642, 3911, 4394, 4643, 4646, 4712, 4882],
  leaveOut: [4925, 4394, 4882, 3911, 4643, 4646],
  hurry: [4685],
  forgetEpoch: [2307],
  keepTooMuch: [2845, 4712, 4882],
};
