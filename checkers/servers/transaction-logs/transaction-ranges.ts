import type { Zxid } from "../../../model/index.ts";
import {
  type RangeExample,
  type ReportWithout,
  completeReport,
  withRemarks,
} from "../../verdicts/sentences/index.ts";
import { type DiskFinding, type LoggedRecord, referToRecord } from "./findings.ts";

export interface TransactionProblem extends Pick<
  DiskFinding,
  "severity" | "server" | "otherServer" | "witnesses"
> {
  readonly zxid: Zxid;
  /** A record of the transaction, from any server. */
  readonly example?: LoggedRecord | undefined;
  /** What to report about the range that begins with it. */
  readonly report: ReportWithout<"range"> & Pick<DiskFinding, "kind">;
  /** Where the server has it behind the end of a log. */
  readonly behindEnd?: RangeExample["behindEnd"];
}

interface Range {
  readonly first: TransactionProblem;
  to: Zxid;
  /** The position of `to` among all transactions. */
  position: number;
  count: number;
}

/** Merges the problems of consecutive transactions: a hole is one finding, however long it is. */
export class TransactionRanges {
  readonly #ranges: Range[] = [];
  /** The newest range of each kind of problem on each server. Only that one can still grow. */
  readonly #newest = new Map<string, Range>();

  /**
   * `position` is the rank of the transaction among all that any server logged. Zxids cannot show what is
   * consecutive, because they jump between epochs. Problems must be added in ascending order of position.
   * One that lasts up to the zxid `to` of the same epoch takes a single position.
   */
  add(problem: TransactionProblem, position: number, to: Zxid = problem.zxid): void {
    const count = to - problem.zxid + 1;
    const key = [
      problem.report.kind,
      problem.severity,
      problem.server,
      problem.otherServer,
      problem.witnesses,
    ].join(" ");
    const openRange = this.#newest.get(key);
    if (openRange !== undefined && openRange.position === position - 1) {
      openRange.to = to;
      openRange.position = position;
      openRange.count += count;
      return;
    }
    const range = { first: problem, to, position, count };
    this.#ranges.push(range);
    this.#newest.set(key, range);
  }

  findings(): DiskFinding[] {
    return this.#ranges.map(({ first, to, count }): DiskFinding => {
      const { report, example, behindEnd, ...fields } = first;
      const found = { ...fields, ...completeReport("range", [first.zxid, to], report), to, count };
      if (example === undefined) return found;
      return {
        ...withRemarks(found, { example: { record: referToRecord(example), count, behindEnd } }),
        file: example.file.path,
        offset: example.record.offset,
      };
    });
  }
}
