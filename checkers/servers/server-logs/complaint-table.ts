import type { LogFindingKind, Severity, Zxid } from "../../../model/index.ts";
import { complaintsMax } from "../../verdicts/sentences/index.ts";
import { type ParsedEntry, type Said, shortened } from "./lines/index.ts";

/** Something in a server's log that is not an ordinary error. Equal ones are counted together. */
export interface Complaint {
  readonly kind: LogFindingKind;
  readonly severity: Severity;
  /** The defect that a user's pattern names, or whose exception this is. */
  readonly issue?: string | undefined;
  /** For an unknown error: true if it is a NullPointerException or the like, in the server's code. */
  readonly isProgrammingError?: boolean;
  /** What to show if the kind says too little: the line, or the text of the user's pattern. */
  readonly quote?: string;
  /** The first occurrence as the server wrote it, on one line. `line` and `timeMs` are its place. */
  readonly text: string;
  readonly count: number;
  readonly line: number;
  readonly timeMs: number | undefined;
  /** The time of the last occurrence, and how many came in a row up to it, each within `recurrenceMsMax`. */
  readonly lastMs: number | undefined;
  readonly streak: number;
  /**
   * The zxid in each of the first lines, if they warn about a wrong digest, or about a transaction that was
   * logged twice in a row ("Current zxid 7 is <= 7").
   */
  readonly zxids?: readonly Zxid[];
}

export type Classification = Pick<Complaint, "kind" | "severity" | "issue" | "quote" | "isProgrammingError">;

/** Once the table is full, all new complaints are counted as this one, under a key of its own. */
const overflow: Classification = { kind: "unknown-error", severity: "undecided" };
const overflowKey = "";

const zxidsMax = 100;

/** An error that comes again within this time is still going on. */
export const recurrenceMsMax = 3_600_000;

/** Stores a bounded number of complaints. Those with the same key are counted together. */
export class ComplaintTable {
  readonly #byKey = new Map<string, Complaint>();

  get all(): readonly Complaint[] {
    return [...this.#byKey.values()];
  }

  add(wantedKey: string, classification: Classification, text: string, { line, timeMs }: ParsedEntry): void {
    // Unknown errors may fill only half of the table, so that a flood of them leaves room for symptoms.
    const isVague = classification.kind === "unknown-error" && classification.isProgrammingError !== true;
    const sizeMax = isVague ? complaintsMax : 2 * complaintsMax;
    const fits = this.#byKey.has(wantedKey) || this.#byKey.size < sizeMax;
    const key = fits ? wantedKey : overflowKey;
    const storedClassification = fits ? classification : overflow;

    const complaint = this.#byKey.get(key) ?? {
      ...storedClassification,
      text: shortened(text),
      count: 0,
      line,
      timeMs,
      lastMs: timeMs,
      streak: 0,
    };
    const streak = (timeMs ?? 0) - (complaint.lastMs ?? 0) > recurrenceMsMax ? 1 : complaint.streak + 1;
    this.#byKey.set(key, { ...complaint, count: complaint.count + 1, lastMs: timeMs, streak });
  }

  /** Counts a complaint as further occurrences of another, and frees its place. */
  merge(key: string, intoKey: string): void {
    const complaint = this.#byKey.get(key);
    const into = this.#byKey.get(intoKey);
    if (complaint === undefined || into === undefined) return;
    this.#byKey.set(intoKey, { ...into, count: into.count + complaint.count });
    this.#byKey.delete(key);
  }

  noteZxid(key: string, { repeatsZxid, digestMismatch }: Said): void {
    const isTwiceInRow = repeatsZxid !== undefined && repeatsZxid.zxid === repeatsZxid.last;
    const zxid = isTwiceInRow ? repeatsZxid.zxid : digestMismatch?.zxid;
    const complaint = this.#byKey.get(key);
    if (zxid === undefined || complaint === undefined || complaint.count > zxidsMax) return;
    const { zxids = [] } = complaint;
    this.#byKey.set(key, { ...complaint, zxids: [...zxids, zxid] });
  }
}

/**
 * A running server can fail on the same hole after each of hundreds of elections, which would fill the table.
 * So these attempts count as the first one. Only the last stays apart, because its time tells whether the
 * server has come back since.
 */
export class RepeatedHole {
  readonly #table: ComplaintTable;
  #attempts: { readonly hole: string; readonly firstKey: string; lastKey: string } | undefined;

  constructor(table: ComplaintTable) {
    this.#table = table;
  }

  /** Takes each refusal, after it was added to the table under this key. */
  note(key: string, says: Said): void {
    if (says.hole === undefined) return;
    const hole = `${says.hole.previous} ${says.hole.next}`;
    if (this.#attempts?.hole !== hole) this.#attempts = { hole, firstKey: key, lastKey: key };

    const { firstKey, lastKey } = this.#attempts;
    if (lastKey !== firstKey && lastKey !== key) this.#table.merge(lastKey, firstKey);
    this.#attempts.lastKey = key;
  }
}
