import type { MessageEvent, Symptom } from "../../model/index.ts";

/** The first event that the Zab model does not explain. */
export interface Deviation {
  /** Position among the events. */
  readonly at: number;
  readonly event: MessageEvent;
  readonly server: number;
  /** What the server did, and what the protocol allows. */
  readonly text: string;
  /** Undefined for a deviation that has never been seen. */
  readonly symptom: Symptom | undefined;
}

/** A server did what the model does not allow. */
export class Impossible extends Error {
  readonly server: number;
  readonly symptom: Symptom | undefined;
  constructor(server: number, text: string, symptom?: Symptom) {
    super(text);
    this.server = server;
    this.symptom = symptom;
  }
}
