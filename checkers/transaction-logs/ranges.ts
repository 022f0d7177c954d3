import type { Zxid } from "../../model/index.ts";
import { describeTransaction, type DiskFinding, zxidRange, type LoggedRecord, placeOf } from "./findings.ts";

/** Something that is wrong with one transaction on one server. */
export interface Lapse extends Pick<DiskFinding, "kind" | "severity" | "server" | "or" | "witnesses"> {
  readonly zxid: Zxid;
  /** A record of the transaction, from any server. */
  readonly example?: LoggedRecord;
  /** Describes the problem for a range of zxids. */
  readonly text: (range: string) => string;
  /** Further facts about this transaction; begins with a semicolon. */
  readonly fate?: string;
}

interface Range {
  readonly first: Lapse;
  to: Zxid;
  /** The position of `to` among all transactions. */
  at: number;
  count: number;
}

/** Merges the lapses of consecutive transactions: a hole is one finding, however long it is. */
export class TransactionRanges {
  readonly #ranges: Range[] = [];
  readonly #newest = new Map<string, Range>();
  #at = 0;

  /** Advances to the next transaction that any server logged. */
  next(): void {
    this.#at += 1;
  }

  add(lapse: Lapse): void {
    const key = [lapse.kind, lapse.severity, lapse.server, lapse.or, lapse.witnesses].join(" ");
    const open = this.#newest.get(key);
    if (open !== undefined && open.at === this.#at - 1) {
      open.to = lapse.zxid;
      open.at = this.#at;
      open.count += 1;
      return;
    }
    const range = { first: lapse, to: lapse.zxid, at: this.#at, count: 1 };
    this.#ranges.push(range);
    this.#newest.set(key, range);
  }

  findings(): DiskFinding[] {
    return this.#ranges.map(({ first, to, count }) => {
      const { text, example, fate = "", ...fields } = first;
      const found = { ...fields, text: text(zxidRange(first.zxid, to)), to, count };
      if (example === undefined) return found;
      const which = count === 1 ? "it is" : `the first of these ${count} is`;
      return {
        ...found,
        example: `${which} ${describeTransaction(example.record)} (${placeOf(example)})${fate}`,
        file: example.file.path,
        offset: example.record.offset,
      };
    });
  }
}
