import {
  type Finding,
  type FindingKind,
  blamedServers,
  diskKinds,
  findingKinds,
} from "../../model/findings/index.ts";
import { parentPath } from "../../model/sequential/znodes/index.ts";
import type { Verdict } from "../verdict.ts";

/** Findings that say which data are wrong. Other findings only show that some are. */
const lostWrites: ReadonlySet<FindingKind> = new Set(["lost-write", "missing-write", "lost-observed-write"]);
const wrongLogs: ReadonlySet<FindingKind> = new Set([
  "hole-in-log",
  "epoch-end-missing",
  "uncommitted-kept",
  "logged-out-of-order",
]);

/**
 * Marks each verdict whose violations all follow from those of one other verdict. That orders reports, and
 * excuses nothing.
 */
export function withConsequences(verdicts: readonly Verdict[]): readonly Verdict[] {
  const roots = verdicts.filter((verdict) =>
    violationsOf(verdict).some(({ kind }) => lostWrites.has(kind) || wrongLogs.has(kind)),
  );
  return verdicts.map((verdict) => {
    const violations = violationsOf(verdict);
    if (violations.length === 0 || roots.includes(verdict)) return verdict;
    const root = roots.find((candidate) => {
      // A new finding must not be hidden behind one that a known defect explains.
      if (candidate.causedBy !== undefined && verdict.causedBy === undefined) return false;
      const causes = violationsOf(candidate);
      return violations.every((finding) => causes.some((cause) => followsFrom(finding, cause)));
    });
    return root === undefined ? verdict : { ...verdict, sameCauseAs: root.name };
  });
}

function violationsOf({ findings = [] }: Verdict): readonly Finding[] {
  return findings.filter(({ severity }) => severity === "violation");
}

/**
 * True if the two share an event. Otherwise they must not blame different servers. Then a wrong log explains
 * what the disks show from its zxid on, and a lost write explains findings about its znode or the parent.
 */
function followsFrom(finding: Finding, cause: Finding): boolean {
  const { kind, blame, path, zxid, events } = finding;
  if (findingKinds[kind] !== "data") return false;
  if (events.some((index) => cause.events.includes(index))) return true;
  const servers = blamedServers(blame);
  const wrong = blamedServers(cause.blame);
  if (servers.length > 0 && wrong.length > 0 && !servers.some((server) => wrong.includes(server)))
    return false;
  if (wrongLogs.has(cause.kind)) return kind in diskKinds && zxid! >= cause.zxid!;
  return cause.path !== undefined && (path === cause.path || path === parentPath(cause.path));
}
