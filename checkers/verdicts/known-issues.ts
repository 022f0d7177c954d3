import { hasDefect, serverDefect, type KnownIssue } from "../../model/defects/index.ts";
import { inWords } from "../../model/plural.ts";

/** Runs of 1.2.0 have this cause for a failure that only all fixes and patches together remove. */
const someKnownDefect = "a known defect";

/** "ZOOKEEPER-4925 (fixed in 3.9.4): A server that ... But the release is unknown.". */
export function describeIssue(knownIssue: KnownIssue): string {
  const { issue, summary, because } = knownIssue;
  const reason = because === undefined ? "" : ` But ${because}.`;
  return `${issue} (${describeFix(knownIssue)}): ${summary}${reason}`;
}

/** "fixed in 3.9.4", "not fixed in any release", "fixed on master, but not in any release", or "by design, in every release". */
export function describeFix({ issue, fixedIn }: KnownIssue): string {
  if (issue === someKnownDefect) return "the newest release passes with all patches";
  if (serverDefect(issue)?.isByDesign === true) return "by design, in every release";
  if (fixedIn.length > 0) return `fixed in ${fixedIn.join(", ")}`;
  const branches = serverDefect(issue)?.mergedInto;
  return branches === undefined
    ? "not fixed in any release"
    : `fixed on ${inWords(branches)}, but not in any release`;
}

/**
 * Describes the known issues in one text, where several verdicts may name the same issue. The first mention
 * describes it in full. Later mentions give only its name, and the reason if that differs.
 */
export function describeEachOnce(): (issue: KnownIssue) => string {
  const reasons = new Map<string, Set<string | undefined>>();
  return (knownIssue) => {
    const { issue, because } = knownIssue;
    const given = reasons.get(issue);
    if (given === undefined) {
      reasons.set(issue, new Set([because]));
      return describeIssue(knownIssue);
    }
    const isNew = because !== undefined && !given.has(because);
    given.add(because);
    return `${issue}, described above.${isNew ? ` But ${because}.` : ""}`;
  };
}

/**
 * False if none of these releases has the defect. Any defect is possible if the releases, or the defect, are
 * unknown.
 */
export function isPossibleIn(releases: readonly string[], issue: string): boolean {
  const defect = serverDefect(issue);
  return (
    defect === undefined || releases.length === 0 || releases.some((release) => hasDefect(release, defect))
  );
}
