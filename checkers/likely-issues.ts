import { hasIssue, issueNamed, knownIssue, type KnownIssue } from "./known-issues.ts";
import type { ServerEvent } from "./server-logs/server-events.ts";
import type { Verdict } from "./verdict.ts";

/** What is known about an ensemble that has lost data, or whose servers differ. */
export interface Findings {
  /** Releases that its servers ran, such as "3.9.3"; empty if unknown. */
  readonly releases: readonly string[];
  /** Defects that were seen directly, such as "ZOOKEEPER-4394". */
  readonly seen: readonly string[];
  /** What happened to each server, according to its log. */
  readonly servers: ReadonlyMap<string, readonly ServerEvent[]>;
  /** True if a disk was full or failed. */
  readonly disksFailed: boolean;
}

/** What went wrong: writes are lost or servers differ, or an ephemeral znode outlives its session. */
export type Loss = "data" | "ephemerals";

interface Cause {
  readonly number: number;
  readonly loss: Loss;
  /** The evidence for the defect, as a clause; undefined if there is none. */
  reason(findings: Findings): string | undefined;
}

/** The most specific reason comes first. Defects that no log shows come after those that were seen. */
const possible: readonly Cause[] = [
  {
    number: 4925,
    loss: "data",
    reason: ({ servers }) =>
      clause(servers, ledAfterDiff, "led after it had been synchronized by DIFF, without a restart between"),
  },
  {
    number: 4882,
    loss: "data",
    reason: ({ disksFailed }) => (disksFailed ? "a disk was full or failed" : undefined),
  },
  {
    number: 2845,
    loss: "data",
    reason: ({ servers }) => clause(servers, wasDeposed, "was deposed as leader"),
  },
  ...[3911, 4646, 4643].map((number): Cause => ({
    number,
    loss: "data",
    reason: ({ servers }) => clause(servers, endedAfterDiff, "died after it had been synchronized by DIFF"),
  })),
  {
    // Before the fix, a follower keeps synchronized transactions only in its log until it serves. If it loses its leader
    // before then, it requests and logs them a second time.
    number: 4394,
    loss: "data",
    reason: ({ servers }) =>
      clause(servers, lookedAfterDiff, "lost its leader after it had been synchronized by DIFF"),
  },
  {
    number: 2355,
    loss: "ephemerals",
    reason: ({ servers }) => clause(servers, lookedAgain, "lost its leader"),
  },
];

/** The defects that show in a log and that lose data or make servers differ. */
const losesData: ReadonlySet<string> = new Set(
  [1549, 4394, 4712, 4882].map((number) => knownIssue(number).issue),
);

/**
 * Defects that explain a loss, the likeliest first: those that were seen, then those that one of the releases has and whose
 * condition was met. Empty if nothing points to a known defect.
 */
export function likelyIssues(loss: Loss, findings: Findings): readonly KnownIssue[] {
  const { releases, seen } = findings;
  const shown = loss === "data" ? seen.filter((issue) => losesData.has(issue)) : [];
  return [
    ...shown.flatMap((name) => {
      const issue = issueNamed(name);
      return issue === undefined ? [] : [{ ...issue, because: "a server showed it" }];
    }),
    ...possible.flatMap(({ number, loss: explains, reason }) => {
      const issue = knownIssue(number);
      const release = releases.find((each) => hasIssue(each, issue));
      if (explains !== loss || release === undefined || shown.includes(issue.issue)) return [];
      const because = reason(findings);
      return because === undefined ? [] : [{ ...issue, because: `${release} has it, and ${because}` }];
    }),
  ];
}

/** Defects that the messages between the servers show directly. */
const shownByMessages: ReadonlySet<string> = new Set(["ZOOKEEPER-4685", "ZOOKEEPER-2307"]);

/** Violations that no lost write explains. */
const unrelated: ReadonlySet<string> = new Set(["recovery", "server-logs"]);
/** Violations that a lost write explains only if the servers' disks show that one is lost. */
const consequences: ReadonlySet<string> = new Set(["progress", "no-herd"]);
const ofEphemerals: ReadonlySet<string> = new Set(["ephemerals", "ephemerals-go", "own-ephemerals-stay"]);

/**
 * Names the defects that may explain a violation, unless it already names some. Defects that the disks suggested are kept
 * only if a release has them. If the servers' logs also point to some of these, only those are kept.
 */
export function withLikelyIssues(verdicts: readonly Verdict[], findings: Findings): readonly Verdict[] {
  const { releases } = findings;
  const isLossShown = verdicts.some(
    ({ name, verdict }) => name === "nothing-missing" && verdict === "violated",
  );
  return verdicts.map((verdict) => {
    const { issues: named = [], ...rest } = verdict;
    if (verdict.verdict !== "violated" || unrelated.has(verdict.name)) return verdict;
    if (consequences.has(verdict.name) && !isLossShown) return verdict;
    const possible = named.filter(
      (issue) =>
        (releases.length === 0 || releases.some((release) => hasIssue(release, issue))) &&
        !isWithoutCause(issue, findings),
    );
    const isOfEphemerals = ofEphemerals.has(verdict.name) && !isLossShown;
    const likely = likelyIssues(isOfEphemerals ? "ephemerals" : "data", findings);
    const both = likely.filter(({ issue }) => possible.some((each) => each.issue === issue));
    // Some defect of the release could explain any misbehaviour, so only evidence of a specific defect counts.
    if (verdict.name === "follows-zab") {
      const certain = possible.filter(({ issue }) => shownByMessages.has(issue));
      const issues = [...certain, ...both];
      return issues.length === 0 ? rest : asKnownDefect({ ...rest, issues });
    }
    const issues = [both, possible, likely].find((each) => each.length > 0) ?? [];
    return issues.length === 0 ? rest : { ...rest, issues };
  });
}

/** True if only disk errors cause the defect and the servers' logs show none. */
function isWithoutCause({ issue }: KnownIssue, { disksFailed, servers, seen }: Findings): boolean {
  return issue === knownIssue(4882).issue && !disksFailed && servers.size > 0 && !seen.includes(issue);
}

/** A server that deviates from the protocol because of a known defect has not broken a promise to its clients yet. */
function asKnownDefect({ violation: _violation, ...rest }: Verdict): Verdict {
  return { ...rest, verdict: "known-defect" };
}

function clause(
  servers: Findings["servers"],
  met: (events: readonly ServerEvent[]) => boolean,
  what: string,
): string | undefined {
  const found = [...servers].find(([, events]) => met(events));
  return found === undefined ? undefined : `${found[0]} ${what}`;
}

function ledAfterDiff(events: readonly ServerEvent[]): boolean {
  return follows(events, "DIFF", "leads", "starts");
}

function endedAfterDiff(events: readonly ServerEvent[]): boolean {
  return follows(events, "DIFF", "starts");
}

function lookedAfterDiff(events: readonly ServerEvent[]): boolean {
  return follows(events, "DIFF", "looks for a leader", "starts");
}

function wasDeposed(events: readonly ServerEvent[]): boolean {
  return events.some(({ kind }) => kind === "is deposed");
}

function lookedAgain(events: readonly ServerEvent[]): boolean {
  return follows(events, "looks for a leader", "looks for a leader", "starts");
}

/** True if `then` comes after `first`, with no `without` in between. */
function follows(
  events: readonly ServerEvent[],
  first: ServerEvent["kind"],
  then: ServerEvent["kind"],
  without?: ServerEvent["kind"],
): boolean {
  let isOpen = false;
  for (const { kind } of events) {
    if (isOpen && kind === then) return true;
    if (kind === first) isOpen = true;
    else if (kind === without) isOpen = false;
  }
  return false;
}
