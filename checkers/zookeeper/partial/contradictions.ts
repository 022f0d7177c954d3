import { countFrom } from "../../../model/sequential/znodes/index.ts";
import { blameFor } from "../../blame.ts";
import { withPrevious } from "../../collections.ts";
import { GuaranteeCheck } from "../../guarantee-check.ts";
import { EventReference } from "../../recorded-events.ts";
import type { RuleReport, ChangeReference } from "../../sentences/index.ts";
import { Step, anyVersion } from "../history/steps.ts";
import { referTo } from "../guarantees/describe.ts";
import { blameShown } from "./blame-shown.ts";
import type { HistoryFacts } from "./facts.ts";
import {
  type KnownChange,
  type PathFacts,
  type SeenStat,
  changeAfter,
  haveSameChildren,
} from "./path-facts.ts";
import { checkPresences } from "./presences.ts";

/*
 * A partial history lacks the writes of other clients, so the tree cannot be replayed. But responses can
 * still contradict each other. If one Stat shows that /a was written at zxid 7, a read at zxid 9 cannot show
 * mzxid 5, whatever else has happened. There are four kinds of fact about a path, each sorted by zxid:
 *
 *     change     a transaction created or deleted the znode, or changed its data or its children
 *     sighting   a response has its Stat: created at czxid, data last set at mzxid, children at pzxid
 *     presence   it existed, or did not exist, at a zxid
 *     list       a response has the names of its children
 */

/** A change as the details of a finding name it. */
export function referToChange(change: KnownChange): ChangeReference {
  const { type, zxid, shownBy } = change;
  return { type, after: change.isDated ? undefined : change.after, zxid, shownBy: shownBy?.place };
}

/**
 * Finds facts about znodes that cannot all be true, whatever the transactions outside the history did. O(n
 * log n).
 */
export function checkFacts(facts: HistoryFacts, writes: readonly Step[]): GuaranteeCheck {
  const guarantee = new GuaranteeCheck(
    "consistent-facts",
    "All responses and watch events agree on the state of a znode at each zxid.",
  );
  for (const [path, pathFacts] of facts.byPath) {
    guarantee.checked(pathFacts.sightings.length + pathFacts.presences.length + pathFacts.lists.length);
    checkChanges(path, pathFacts, facts, guarantee);
    checkSightings(path, pathFacts, facts, guarantee);
    checkPresences(path, pathFacts, facts, guarantee);
    checkLists(path, pathFacts, guarantee);
  }
  for (const step of writes) if (step.op === "multi" && step.outcome === "ok") checkMulti(step, guarantee);
  return guarantee;
}

/**
 * In a multi that succeeds, a setData makes the version after the one that it or an earlier part has named.
 * So `[check /a version 3, setData /a]` must return version 4.
 */
function checkMulti(step: Step, guarantee: GuaranteeCheck): void {
  // By path: the version that the parts so far require the znode to have.
  const versions = new Map<string, number>();
  for (const [index, part] of step.operations.entries()) {
    const { path } = part;
    if (part.op === "check" || part.op === "setData") {
      const namesVersion = part.version >= 0;
      if (namesVersion && !versions.has(path)) versions.set(path, part.version);
    } else {
      // After a create or a delete, the version belongs to a znode that no longer exists.
      versions.delete(path);
    }

    const result = step.results?.[index];
    if (result?.op !== "setData") continue;
    const replaced = versions.get(path);
    versions.delete(path);
    const { version } = result.stat;
    if (replaced === undefined || countFrom(replaced, version) === 1) continue;

    guarantee.broken({
      kind: "wrong-write-result",
      details: { case: "version-skipped", seen: { operation: referTo(step), path }, version, replaced },
      at: step.reply,
      with: [step.invocation],
      blame: blameShown(step.reply),
      path,
    });
  }
}

/** A change that a response shows must be part of its transaction, if all of that transaction is known. */
function checkChanges(
  path: string,
  { changes, childChanges }: PathFacts,
  facts: HistoryFacts,
  guarantee: GuaranteeCheck,
): void {
  for (const change of [...changes, ...childChanges]) {
    if (change.shownBy === undefined || !facts.rulesOut(change)) continue;
    guarantee.broken({
      kind: "change-not-made",
      details: { path, change: referToChange(change) },
      at: change.shownBy,
      blame: blameShown(change.shownBy),
      path,
      zxid: change.zxid,
    });
  }
}

/** Checks each Stat of a znode against the known changes, its own request, and the previous Stat. */
function checkSightings(
  path: string,
  pathFacts: PathFacts,
  facts: HistoryFacts,
  guarantee: GuaranteeCheck,
): void {
  let previous: SeenStat | undefined;
  for (const sighting of pathFacts.sightings) {
    const { stat, step } = sighting;
    const report = (violation: RuleReport, evidence?: EventReference): void =>
      guarantee.broken({
        ...violation,
        at: step.reply,
        with: [step.invocation, evidence],
        blame: blameShown(step.reply, evidence),
        path,
      });

    const missedChange = findMissedChange(sighting, pathFacts, facts);
    if (missedChange !== undefined) {
      const kind = missedChange === facts.endOfOwner(stat) ? "surviving-ephemeral" : "stat-lacks-change";
      const seen = { operation: referTo(step), path };
      report(
        { kind, details: { case: "stat-lacks-change", seen, change: referToChange(missedChange) } },
        missedChange.shownBy,
      );
      continue;
    }
    // A multi can show several versions with one mzxid, so `checkMulti` checks those.
    if (step.op === "multi") continue;

    const skippedReport = findSkippedVersion(path, sighting);
    if (skippedReport !== undefined) report(skippedReport);

    // A different czxid means that the path was created again, and the versions of two znodes are unrelated.
    if (previous?.stat.czxid === stat.czxid) {
      const conflict = compareSightings(path, previous, sighting);
      if (conflict !== undefined) report(conflict, previous.step.reply);
    }
    // Of several sightings of one version, keep one that shows the data.
    if (previous?.stat.mzxid !== stat.mzxid || dataOf(step) !== undefined) previous = sighting;
  }
}

/** A Stat must reflect every change up to the zxid of its response. */
function findMissedChange(
  { stat, step }: SeenStat,
  { changes, childChanges }: PathFacts,
  facts: HistoryFacts,
): KnownChange | undefined {
  // The parts of a multi show states in the middle of their transaction.
  const upTo = step.op === "multi" ? step.zxid - 1 : step.zxid;
  // The Stat claims that nothing has changed since its mzxid and pzxid, and that its owner still lives. The
  // first known change of each kind refutes that, if it is not newer than the response.
  const nextChanges = [
    changeAfter(changes, stat.mzxid),
    changeAfter(childChanges, stat.pzxid),
    facts.endOfOwner(stat),
  ];
  return nextChanges.find((change) => change !== undefined && change.zxid <= upTo);
}

/** A conditional setData must create the version after the one that it expects. */
function findSkippedVersion(path: string, { stat, step }: SeenStat): RuleReport | undefined {
  if (step.op !== "setData" || step.version === anyVersion) return undefined;
  // Versions wrap around. The successor of -2 depends on the release, because 3.10 skips -1.
  if (step.version === -2) return undefined;
  if (countFrom(step.version, stat.version) === 1) return undefined;
  const seen = { operation: referTo(step), path };
  return {
    kind: "wrong-write-result",
    details: { case: "version-skipped", seen, version: stat.version, replaced: step.version },
  };
}

/** Two Stats of one znode with equal mzxids have equal versions and data. Otherwise the version grows. */
function compareSightings(path: string, earlierStat: SeenStat, laterStat: SeenStat): RuleReport | undefined {
  const references = () => ({
    seen: { operation: referTo(laterStat.step), path },
    earlier: referTo(earlierStat.step),
  });
  const isSameWrite = earlierStat.stat.mzxid === laterStat.stat.mzxid;
  const increase = countFrom(earlierStat.stat.version, laterStat.stat.version);
  const isVersionRight = isSameWrite ? increase === 0 : increase > 0;
  if (!isVersionRight) {
    return {
      kind: "wrong-version",
      details: { ...references(), versions: [earlierStat.stat.version, laterStat.stat.version] },
    };
  }
  if (!isSameWrite) return undefined;

  const oldData = dataOf(earlierStat.step);
  const newData = dataOf(laterStat.step);
  if (oldData === undefined || newData === undefined) return undefined;
  return oldData === newData ? undefined : { kind: "data-differ", details: references() };
}

function dataOf({ op, data }: Step): string | null | undefined {
  return op === "getData" || op === "setData" || op === "create" ? data : undefined;
}

/** Two consecutive lists have the same names if no change of the children can lie between them. */
function checkLists(path: string, { lists }: PathFacts, guarantee: GuaranteeCheck): void {
  for (const { previous: before, current: step } of withPrevious(lists)) {
    // pzxid is the last change of the children. If the earlier list is at least that new, it already had it.
    const isUnchangedByStat = step.stat !== undefined && step.stat.pzxid <= before.zxid;
    const mustBeEqual = before.zxid === step.zxid || isUnchangedByStat;
    if (!mustBeEqual || haveSameChildren(before, step)) continue;

    guarantee.broken({
      kind: "children-differ",
      details: { path, later: referTo(step), earlier: referTo(before) },
      at: step.reply,
      with: [before.reply],
      blame: blameFor(step, before),
      path,
    });
  }
}
