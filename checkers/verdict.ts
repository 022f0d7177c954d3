import type { Event, Json } from "../model/index.ts";
import type { KnownIssue } from "./known-issues.ts";

/**
 * Neither `unknown` nor `known-defect` is a pass. `unknown` says what was not tested or not decided. `known-defect` says
 * that no promise was seen broken, but that a server showed a defect that ZooKeeper's issue tracker describes.
 */
export type Outcome = "holds" | "violated" | "known-defect" | "unknown";

/** What a checker or an exploration says about one property, with its reasons. */
export interface Verdict {
  /** The property: "linearizable", "session-order", "PrefixConsistency". */
  readonly name: string;
  readonly verdict: Outcome;
  /** What the property promises, in one sentence, regardless of the outcome: "Every acknowledged write survives." */
  readonly meaning?: string;
  /** One sentence for people: what held and within which bounds, what broke, or what was left undone. */
  readonly detail: string;
  /** True when nothing in the input exercised the property: it holds vacuously. */
  readonly vacuous?: boolean;
  /** The smallest convincing evidence. Present if and only if `verdict` is "violated". */
  readonly violation?: Violation;
  /** The name of another violated property, if that violation is the cause of everything that broke this one. */
  readonly sameCauseAs?: string;
  /** Defects in ZooKeeper's issue tracker that explain what was found, the likeliest first. */
  readonly issues?: readonly KnownIssue[];
  /** Figures: operations judged, keys, states, anomalies by class. */
  readonly counts?: { readonly [name: string]: number };
  /** What servers sent each other around the event that was found, in order of time. */
  readonly messages?: readonly ServerMessage[];
  /** Whatever else a report can show; JSON only. */
  readonly evidence?: Json;
}

export interface Violation {
  /** What cannot be explained, and why, in one or two sentences. */
  readonly summary: string;
  /** The events involved, by their index in the history, in order. Empty if the subject is not a history. */
  readonly events: readonly Event[];
  /** The earliest event that cannot be explained. */
  readonly earliest?: Event;
}

export interface ServerMessage {
  /** Seconds since the run's start. */
  readonly time: number;
  readonly from: string;
  readonly to: string;
  /** "PROPOSAL 1:4879", or what happened to the connection: "close". */
  readonly text: string;
  /** True for the message that the model does not explain. */
  readonly isUnexplained?: true;
}

/** From the worst to the best. */
export const byWeight: readonly Outcome[] = ["violated", "known-defect", "unknown", "holds"];

/** The worst of several outcomes; "holds" if there are none. */
export function worst(outcomes: Iterable<Outcome>): Outcome {
  const present = new Set(outcomes);
  return byWeight.find((outcome) => present.has(outcome)) ?? "holds";
}
