import type { Zxid } from "../../model/index.ts";
import { type RangeExample, type ReportWithout, completed, withRemarks } from "../sentences/index.ts";
import { type DiskFinding, type LoggedRecord, referToRecord } from "./findings.ts";

/** Something that is wrong with one transaction on one server. */
export interface Lapse extends Pick<DiskFinding, "severity" | "server" | "or" | "witnesses"> {
  readonly zxid: Zxid;
  /** A record of the transaction, from any server. */
  readonly example?: LoggedRecord;
  /** What to report about the range that begins with it. */
  readonly report: ReportWithout<"range"> & Pick<DiskFinding, "kind">;
  /** Where the server has it behind the end of a log. */
  readonly behindEnd?: RangeExample["behindEnd"];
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
    const key = [lapse.report.kind, lapse.severity, lapse.server, lapse.or, lapse.witnesses].join(" ");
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
    return this.#ranges.map(({ first, to, count }): DiskFinding => {
      const { report, example, behindEnd, ...fields } = first;
      const found = { ...fields, ...completed("range", [first.zxid, to], report), to, count };
      if (example === undefined) return found;
      return {
        ...withRemarks(found, { example: { record: referToRecord(example), count, behindEnd } }),
        file: example.file.path,
        offset: example.record.offset,
      };
    });
  }
}
