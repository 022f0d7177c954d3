import type { Finding } from "../../../model/index.ts";
import { namesOf } from "../names-of.ts";
import { describeFinding } from "../../verdicts/sentences/index.ts";
import { type Verdict, outcomeOfSeverity, violatedWith } from "../../verdicts/verdict.ts";
import type { DiskDivergence } from "./divergences.ts";
import type { Replicas } from "./replicas.ts";
import { sumTolerated } from "../../verdicts/tolerances.ts";

/** The verdict on what `findDivergences` found. `servers` also counts those whose disks were not given. */
export function checkOneHistory(
  divergences: readonly DiskDivergence[],
  replicas: Replicas,
  servers: number,
): Verdict {
  const examined = replicas.all.filter(({ branch }) => branch.tree !== undefined).length;
  const findings = divergences.map(asFinding);
  const common = {
    name: "one-history",
    meaning: "All disks have one history, and every quorum has its writes.",
    findings,
    coverage: { examined, skipped: servers - examined },
  };

  // The gravest divergence comes first, and decides.
  const [first] = findings;
  if (first?.severity === "violation") return { ...common, ...violatedWith(describeFinding(first)) };
  if (first !== undefined)
    return { ...common, verdict: outcomeOfSeverity[first.severity], detail: describeFinding(first) };

  if (examined < 2)
    return { ...common, verdict: "holds", vacuous: true, detail: "there are no two trees to compare" };
  const detail = `the znodes of ${examined} servers fit one history${describeTails(replicas)}`;
  const ahead = replicas.all.filter(({ branch }) =>
    replicas.isQuorum(replicas.all.filter((other) => !replicas.contains(other.branch, branch))),
  );
  const tolerated = { "disks ahead of a quorum": ahead.length };
  return { ...common, verdict: "holds", detail, ...sumTolerated([{ tolerated }]) };
}

/**
 * Writes that the next leader lacks are no finding unless they were committed, but nobody should overlook
 * them.
 */
function describeTails(replicas: Replicas): string {
  // The replicas are sorted by their votes, so the first one would win an election.
  const leader = replicas.all[0]!;
  const otherReplicas = replicas.all.filter(({ branch }) => !replicas.contains(leader.branch, branch));
  return otherReplicas.length === 0
    ? ""
    : `; ${leader.name} may lack the last writes of ${namesOf(otherReplicas)}, which may never have been committed`;
}

function asFinding({ kind, holder, isReplaced, files, znodes, example, lacking }: DiskDivergence): Finding {
  const file = isReplaced ? files.at(-1) : undefined;
  return {
    kind,
    severity: kind === "unrelated-disks" || kind === "writes-dropped" ? "undecided" : "violation",
    blame: { all: lacking },
    events: [],
    details: { holder, file, lacking, znode: example, count: example === undefined ? 0 : znodes.length },
  };
}
