import { plural } from "../../../model/plural.ts";
import type { Json } from "../../../model/json.ts";
import { hexZxid } from "../../../model/zxid.ts";
import { blameAll, blameOneOf, unknownBlame } from "../../blame.ts";
import { type BrokenPromise, toFinding, toViolation } from "../../promise-check.ts";
import { EventReference } from "../../recorded-events.ts";
import type { Verdict } from "../../verdict.ts";
import type { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import type { KnownWrite } from "../replay/known-writes.ts";
import type { LostWrite } from "./lost-writes.ts";

/** The number of lost writes in the sentence. The evidence lists more of them. */
const namedMax = 3;
const evidenceMax = 1000;

/** Every acknowledged write is visible in all later answers. */
export function acknowledgedWrites(history: ZookeeperHistory, lost: readonly LostWrite[]): Verdict {
  const writes = history.positioned.filter(({ outcome }) => outcome === "ok").length;
  const named = {
    name: "acknowledged-writes",
    meaning: "A write that was acknowledged, or that somebody has read, is never lost.",
    findings: lost.map((each) => toFinding(observationOf(each, history))),
    coverage: { examined: writes, skipped: 0 },
  };

  const everywhere = lost.filter((each) => isEverywhere(each, history));
  const counts = { checked: writes, violations: lost.length, "lost everywhere": everywhere.length };
  if (writes === 0 && lost.length === 0)
    return { ...named, verdict: "holds", vacuous: true, detail: "no write was acknowledged", counts };
  const [first] = everywhere.length > 0 ? everywhere : lost;
  if (first === undefined) {
    const detail = `no answer lacks an acknowledged write: ${plural(writes, "write")}`;
    return { ...named, verdict: "holds", detail, counts };
  }
  const detail = sentence(first, lost, everywhere, history);
  const evidence: Json = lost.slice(0, evidenceMax).map((each) => ({
    write: whatOf(each.write),
    zxid: each.write.exact ? hexZxid(each.write.zxid) : null,
    events: [each.write.step.invokedAt, each.write.knownAt],
    missingFrom: each.first.completedAt,
    missingOn: [...each.missing.keys()],
    shownBy: each.showing,
  }));
  return {
    ...named,
    verdict: "violated",
    detail,
    counts,
    violation: { ...toViolation(observationOf(first, history)), summary: detail },
    evidence,
  };
}

/** "1 acknowledged write was lost: `x` to `/a`, acknowledged by s2 at 25.4 s, missing everywhere from 26.5 s on" */
function sentence(
  first: LostWrite,
  lost: readonly LostWrite[],
  everywhere: readonly LostWrite[],
  history: ZookeeperHistory,
): string {
  const some = everywhere.length > 0 ? everywhere : lost;
  const isAcknowledged = some.every(({ write }) => write.step.isAnswered);
  const count = `${some.length} ${isAcknowledged ? "acknowledged write" : "write"}${some.length === 1 ? "" : "s"}`;
  const isHealed = first.missing.size === 0 && !first.isReplaced;
  const were = some.length === 1 ? "was" : "were";
  const are = some.length === 1 ? "is" : "are";
  const where = everywhere.length > 0 ? "everywhere" : placeOf(first);
  const fate = everywhere.length > 0 ? `${were} lost` : `${isHealed ? were : are} missing ${where}`;
  const seconds = (index: number): string => {
    const time = history.events.timeAt(index) / 1e9;
    return `${time.toFixed(time < 1 ? 3 : 1)} s`;
  };
  const { write } = first;
  const server = write.step.server === "" ? "" : ` by ${write.step.server}`;
  const known = write.step.isAnswered
    ? `acknowledged${server} at ${seconds(write.knownAt)}`
    : `sent at ${seconds(write.step.invokedAt)} and seen at ${seconds(write.knownAt)}`;
  const others = some.filter((each) => each !== first).map((each) => whatOf(each.write));
  const named = others.slice(0, namedMax).join(", ");
  const more = others.length > namedMax ? ` and ${others.length - namedMax} more` : "";
  const rest = others.length === 0 ? "" : `; also ${named}${more}`;
  const partly = lost.length - some.length;
  const elsewhere =
    partly === 0 ? "" : `; ${partly} more ${partly === 1 ? "is" : "are"} missing on some servers`;
  const since = sinceOf(first);
  return (
    `${count} ${fate}: ${whatOf(write)}, ${known}, ` +
    `missing ${where} ${isHealed ? "at" : "from"} ${seconds(since.completedAt)}${isHealed ? "" : " on"}${rest}${elsewhere}`
  );
}

/**
 * True if a later write has taken the lost write's version, or if none of the servers that were asked shows it any
 * more. There must be more than one such server if the ensemble has more.
 */
function isEverywhere({ missing, showing, isReplaced }: LostWrite, history: ZookeeperHistory): boolean {
  if (isReplaced) return true;
  if (showing.length > 0 || missing.size === 0) return false;
  return missing.size > 1 || history.steps.every(({ server }) => server === "" || missing.has(server));
}

function placeOf({ first, missing }: LostWrite): string {
  const servers = missing.size === 0 ? [first.server] : [...missing.keys()];
  const known = servers.filter((server) => server !== "");
  return known.length === 0 ? "on a server" : `on ${known.join(" and ")}`;
}

/** The first answer from which the write is missing everywhere. */
function sinceOf({ first, missing }: LostWrite): Step {
  const [since] = [...missing.values()].toSorted((a, b) => a.completedAt - b.completedAt);
  return since ?? first;
}

function whatOf({ kind, path, data }: KnownWrite): string {
  if (kind === "delete") return `the deletion of \`${path}\``;
  const written = data !== null && data !== "" && data.length <= 60 ? `\`${data}\`` : "data";
  if (kind === "setData") return `${written} to \`${path}\``;
  return written === "data" ? `the creation of \`${path}\`` : `the creation of \`${path}\` with ${written}`;
}

/** Its events are the write, the answer that acknowledges it, and the first answer of each server that lacks it. */
function observationOf(lost: LostWrite, history: ZookeeperHistory): BrokenPromise {
  const { write, first, missing, lacking } = lost;
  const isGone = isEverywhere(lost, history);
  const known = new EventReference(history.events, write.knownAt);
  const answers = [first, ...missing.values()].flatMap((step) => [step.invocation, step.reply]);
  const common = {
    summary: sentence(lost, [lost], isGone ? [lost] : [], history),
    at: first.reply,
    with: [write.step.invocation, write.step.completion, known, ...answers],
    path: write.path,
    zxid: write.exact ? write.zxid : undefined,
  };
  if (!write.step.isAnswered) {
    const blame = blameOneOf([first.server, ...lacking, known.read().server]);
    return { ...common, kind: "lost-observed-write", blame };
  }
  // If all servers lack it, they have followed a leader that lacked it.
  return isGone
    ? { ...common, kind: "lost-write", blame: unknownBlame }
    : { ...common, kind: "missing-write", blame: blameAll([...lacking]) };
}
