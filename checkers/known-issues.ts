import { defects, hasDefect, type Defect } from "../model/zookeeper-defects.ts";

/** A defect of ZooKeeper that its issue tracker describes. */
export interface KnownIssue {
  /** "ZOOKEEPER-4925". */
  readonly issue: string;
  /** What goes wrong, in one sentence. */
  readonly summary: string;
  /** The first release of each line that has the fix; empty while the issue is open. */
  readonly fixedIn: readonly string[];
  /** The evidence that suggests it, in one sentence; absent if the defect itself was seen. */
  readonly because?: string;
}

type Entry = Pick<Defect, "summary" | "since" | "fixedIn"> & {
  /** True for documented behaviour, which no release will change. */
  readonly isByDesign?: true;
};

/** Known defects that the model of ZooKeeper's servers does not have, by number. */
const others: { readonly [number: number]: Entry } = {
  1675: {
    summary:
      "Sync does not ask a quorum, so a leader that has been replaced without knowing it answers sync and read with old data.",
    fixedIn: [],
    isByDesign: true,
  },
  2307: {
    summary:
      "A server has a new epoch in memory before it is on disk: after an error of the disk it forgets it, or refuses to start.",
    fixedIn: ["3.5.8", "3.6.3", "3.7.0"],
  },
};

const issues: { readonly [number: number]: Entry } = {
  ...Object.fromEntries(defects.map((defect) => [defect.id, defect])),
  ...others,
};

/** Looks up a defect by its number in the issue tracker. Throws RangeError for a number that the table lacks. */
export function knownIssue(number: number): KnownIssue {
  const { summary, fixedIn } = entryOf(number);
  return { issue: `ZOOKEEPER-${number}`, summary, fixedIn };
}

/** Looks up a defect by its name, "ZOOKEEPER-4925"; undefined for one that the table lacks. */
export function issueNamed(name: string): KnownIssue | undefined {
  const number = Number(/^ZOOKEEPER-(\d+)$/.exec(name)?.[1]);
  return number in issues ? knownIssue(number) : undefined;
}

/** "ZOOKEEPER-4925 (fixed in 3.9.4): A server that ... 3.9.3 has it, and server-2 led after ...". */
export function describeIssue(known: KnownIssue): string {
  const { issue, summary, because } = known;
  const reason = because === undefined ? "" : ` Likely, as ${because}.`;
  return `${issue} (${describeFix(known)}): ${summary}${reason}`;
}

/** "fixed in 3.9.4", "not fixed in any release", or "by design, in every release". */
export function describeFix({ issue, fixedIn }: KnownIssue): string {
  if (issues[numberOf(issue)]?.isByDesign === true) return "by design, in every release";
  return fixedIn.length === 0 ? "not fixed in any release" : `fixed in ${fixedIn.join(", ")}`;
}

/**
 * Describes the known issues in one text, where several verdicts may name the same issue. The first mention describes it in
 * full. Later mentions give only its name, and the reason if that differs.
 */
export function describeEachOnce(): (issue: KnownIssue) => string {
  const reasons = new Map<string, Set<string | undefined>>();
  return (known) => {
    const { issue, because } = known;
    const given = reasons.get(issue);
    if (given === undefined) {
      reasons.set(issue, new Set([because]));
      return describeIssue(known);
    }
    const isNew = because !== undefined && !given.has(because);
    given.add(because);
    return `${issue}, described above.${isNew ? ` Likely, as ${because}.` : ""}`;
  };
}

/** True if a release, such as "3.9.3", has the defect. Throws RangeError for a defect that the table lacks. */
export function hasIssue(release: string, { issue }: KnownIssue): boolean {
  return hasDefect(release, entryOf(numberOf(issue)));
}

function numberOf(issue: string): number {
  return Number(issue.replace("ZOOKEEPER-", ""));
}

function entryOf(number: number): Entry {
  const entry = issues[number];
  if (entry === undefined) throw new RangeError(`no known issue ${number}`);
  return entry;
}
