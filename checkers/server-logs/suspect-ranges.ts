import {
  type JsonObject,
  type SeenDefect,
  type Symptom,
  type Zxid,
  issuesWith,
  positionOf,
} from "../../model/index.ts";
import { isPossibleIn } from "../known-issues.ts";
import { diskFindingsOf, type Verdict } from "../verdict.ts";

/** Transactions for which a server's log shows the trigger of a known defect. Only the disks can tell whether it did harm. */
export interface SuspectRange {
  readonly symptom: Symptom;
  /** What the server did, as a sentence without its subject. */
  readonly what: string;
  /** The range excludes `after` and includes `to`. */
  readonly after: Zxid;
  readonly to: Zxid;
  /** When the server's own files went wrong. */
  readonly timeMs: number | undefined;
  /** The myid of the learner to which it sent the range, and when. Without one, the range is about the server's own disk. */
  readonly learner?: { readonly id: number; readonly timeMs: number | undefined };
}

interface LogWithRanges {
  readonly server: string;
  readonly releases: readonly string[];
  readonly ranges?: readonly SuspectRange[];
}

/**
 * The known defect, for each server whose disk lacks or keeps transactions within a suspect range. Empty if the `disks` verdicts
 * have any such violation outside of the ranges. `firstId` is the myid of s1.
 */
export function shownOnDisks(
  logs: readonly LogWithRanges[],
  disks: readonly Verdict[],
  firstId: number = 1,
): readonly SeenDefect[] {
  const suspects = logs.flatMap(({ server, releases, ranges = [] }) =>
    ranges.flatMap((range) =>
      issuesWith(range.symptom)
        .filter(({ issue }) => isPossibleIn(releases, issue))
        .map(({ issue }) => ({ issue, range, source: server })),
    ),
  );
  const explain = ({ severity, server, text, zxid, to = zxid }: JsonObject): readonly SeenDefect[] => {
    // A finding's text names the servers that have the transactions, and those that lack them.
    const words = String(text).split(/[\s,;]+/);
    const id = firstId + positionOf(String(server)) - 1;
    const suspect = suspects.find(
      ({ range, source }) =>
        (range.learner === undefined ? words.includes(source) : range.learner.id === id) &&
        range.after < Number(zxid) &&
        Number(to) <= range.to,
    );
    if (severity !== "violation" || suspect === undefined) return [];
    const { issue, range, source } = suspect;
    return [
      {
        server: String(server),
        issue,
        timeMs: (range.learner ?? range).timeMs,
        source: { server: source, timeMs: range.timeMs },
        summary: `${source} ${range.what}`,
      },
    ];
  };
  const violated = disks.filter(
    ({ name, verdict }) => verdict === "violated" && /^nothing-(missing|kept)$/.test(name),
  );
  const shown = violated.flatMap(diskFindingsOf).flatMap(explain);
  if (shown.length < violated.reduce((sum, { counts = {} }) => sum + (counts["violations"] ?? 1), 0))
    return [];
  return [
    ...new Map(shown.map((each) => [`${each.server} ${each.issue} ${each.source?.server}`, each])).values(),
  ];
}
