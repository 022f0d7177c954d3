import {
  type KnownIssue,
  type Circumstance,
  type ServerDefect,
  asIssue,
  hasDefect,
  issuesWith,
  likeliestFirst,
  serverDefect,
  serverDefects,
} from "../model/defects/index.ts";
import { isPossibleIn } from "./known-issues.ts";
import type { ServerEvent } from "./server-logs/server-events.ts";
import type { Verdict } from "./verdict.ts";

/** What is known about an ensemble that has lost data, or whose servers differ. */
export interface Findings {
  /** Releases that its servers ran, such as "3.9.3"; empty if unknown. */
  readonly releases: readonly string[];
  /** The ids of defects that were seen directly. */
  readonly seen: readonly string[];
  /** What happened to each server, according to its log. */
  readonly servers: ReadonlyMap<string, readonly ServerEvent[]>;
  /** True if a disk was full or failed. */
  readonly disksFailed: boolean;
}

/** The evidence for each circumstance, as a clause; undefined if there is none. The most specific one comes first. */
const evidence: {
  readonly [name in Exclude<Circumstance, "a server showed it">]: (findings: Findings) => string | undefined;
} = {
  "a server led after DIFF": ({ servers }) =>
    clause(servers, ledAfterDiff, "led after it had been synchronized by DIFF, without a restart between"),
  "a disk failed": ({ disksFailed }) => (disksFailed ? "a disk was full or failed" : undefined),
  "a leader was deposed": ({ servers }) => clause(servers, wasDeposed, "was deposed as leader"),
  "a server died after DIFF": ({ servers }) =>
    clause(servers, endedAfterDiff, "died after it had been synchronized by DIFF"),
  "a server lost its leader after DIFF": ({ servers }) =>
    clause(servers, lookedAfterDiff, "lost its leader after it had been synchronized by DIFF"),
  "a server lost its leader": ({ servers }) => clause(servers, lookedAgain, "lost its leader"),
};

/**
 * Defects that explain lost or differing data, or ephemeral znodes that outlive their session. The likeliest come first:
 * those that were seen, then those that one of the releases has and whose circumstance occurred. Empty if nothing points to
 * a known defect.
 */
export function likelyIssues(about: "data" | "ephemerals", findings: Findings): readonly KnownIssue[] {
  const { releases, seen } = findings;
  const suspects = (circumstance: string): readonly ServerDefect[] =>
    serverDefects.filter(
      ({ suspectIf = [], symptoms = [] }) =>
        suspectIf.some((each) => each === circumstance) &&
        symptoms.includes("keeps an ephemeral znode") === (about === "ephemerals"),
    );
  const shown = seen.flatMap((id) => suspects("a server showed it").filter((defect) => defect.id === id));
  const inferred = Object.entries(evidence).flatMap(([circumstance, reason]) => {
    const because = reason(findings);
    if (because === undefined) return [];
    return likeliestFirst(suspects(circumstance)).flatMap((defect) => {
      const release = releases.find((each) => hasDefect(each, defect));
      if (release === undefined || shown.includes(defect)) return [];
      return [{ ...asIssue(defect), because: `${release} has it, and ${because}` }];
    });
  });
  return [...shown.map((defect) => ({ ...asIssue(defect), because: "a server showed it" })), ...inferred];
}

/** Defects that the messages between the servers show directly. */
const shownByMessages: ReadonlySet<string> = new Set(
  issuesWith(
    "acknowledges a proposal before NEWLEADER",
    "forgets its accepted epoch",
    "forgets its accepted epoch in a power cut",
    "counts an observer in its quorum",
  ).map(({ issue }) => issue),
);

/** Violations that no lost write explains. */
const unrelated: ReadonlySet<string> = new Set(["recovery", "server-logs", "epochs", "watch-leaks"]);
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
    if (verdict.verdict !== "violated" || verdict.causedBy !== undefined || unrelated.has(verdict.name))
      return verdict;
    if (consequences.has(verdict.name) && !isLossShown) return verdict;
    const possible = named.filter(
      (issue) => isPossibleIn(releases, issue.issue) && !isWithoutCause(issue, findings),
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

/** True if the defect needs a disk error, or always leaves a trace in a server's log, and the logs have neither. */
function isWithoutCause({ issue }: KnownIssue, { disksFailed, servers, seen }: Findings): boolean {
  const { suspectIf = [], symptoms = [] } = serverDefect(issue) ?? {};
  const leavesTrace = symptoms.includes("keeps truncated transactions in its snapshot");
  return (
    ((suspectIf.includes("a disk failed") && !disksFailed) || leavesTrace) &&
    servers.size > 0 &&
    !seen.includes(issue)
  );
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
