import type { Blame } from "../../../model/index.ts";
import { countFrom, nodeName, parentPath } from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { firstThat } from "../../ascending.ts";
import { blameFor } from "../../blame.ts";
import { GuaranteeCheck } from "../../guarantee-check.ts";
import { EventReference } from "../../recorded-events.ts";
import type { RuleReport, ChangeReference } from "../../sentences/index.ts";
import { responseIn } from "../history/operation-kinds.ts";
import { Step } from "../history/steps.ts";
import { referTo } from "../guarantees/describe.ts";
import type { HistoryFacts } from "./facts.ts";
import { type KnownChange, type PathFacts, type Presence, type SeenStat, changeAfter } from "./path-facts.ts";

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
export function referToChange({ type, after, zxid, shownBy }: KnownChange): ChangeReference {
  return { type, after, zxid, shownBy: shownBy?.place };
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
  for (const [at, part] of step.operations.entries()) {
    const { path } = part;
    if (part.op !== "check" && part.op !== "setData") versions.delete(path);
    else if (part.version >= 0 && !versions.has(path)) versions.set(path, part.version);
    const result = step.results?.[at];
    const replaced = versions.get(path);
    if (result?.op !== "setData") continue;
    versions.delete(path);
    const { version } = result.stat;
    if (replaced !== undefined && countFrom(replaced, version) !== 1)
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

/** The blame for events that contradict each other. A fact from the log has no event, and is trusted. */
function blameShown(...shownBy: readonly (EventReference | undefined)[]): Blame {
  const [wrong, ...others] = shownBy
    .filter((event) => event !== undefined)
    .map((event) => responseIn(event.read()));
  return blameFor(wrong!, ...others);
}

/** A change that a response shows must be part of its transaction, if all of that transaction is known. */
function checkChanges(
  path: string,
  { changes, childChanges }: PathFacts,
  facts: HistoryFacts,
  guarantee: GuaranteeCheck,
): void {
  for (const change of [...changes, ...childChanges]) {
    if (change.shownBy !== undefined && facts.rulesOut(change))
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

    const missed = findMissedChange(sighting, pathFacts, facts);
    if (missed !== undefined) {
      const kind = missed === facts.endOfOwner(stat) ? "surviving-ephemeral" : "stat-lacks-change";
      const seen = { operation: referTo(step), path };
      report(
        { kind, details: { case: "stat-lacks-change", seen, change: referToChange(missed) } },
        missed.shownBy,
      );
      continue;
    }
    if (step.op === "multi") continue;

    const skipped = findSkippedVersion(path, sighting);
    if (skipped !== undefined) report(skipped);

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
  const nextChanges = [
    changeAfter(changes, stat.mzxid),
    changeAfter(childChanges, stat.pzxid),
    facts.endOfOwner(stat),
  ];
  return nextChanges.find((change) => change !== undefined && change.zxid <= upTo);
}

/** A conditional setData must create the version after the one that it expects. */
function findSkippedVersion(path: string, { stat, step }: SeenStat): RuleReport | undefined {
  // -1 matches any version. The successor of -2 depends on the release, because 3.10 skips -1.
  if (step.op !== "setData" || step.version === -1 || step.version === -2) return undefined;
  if (countFrom(step.version, stat.version) === 1) return undefined;
  const seen = { operation: referTo(step), path };
  return {
    kind: "wrong-write-result",
    details: { case: "version-skipped", seen, version: stat.version, replaced: step.version },
  };
}

/** Two Stats of one znode with equal mzxids have equal versions and data. Otherwise the version grows. */
function compareSightings(path: string, earlier: SeenStat, later: SeenStat): RuleReport | undefined {
  const references = () => ({
    seen: { operation: referTo(later.step), path },
    earlier: referTo(earlier.step),
  });
  const isSameWrite = earlier.stat.mzxid === later.stat.mzxid;
  const increase = countFrom(earlier.stat.version, later.stat.version);
  if (isSameWrite ? increase !== 0 : increase <= 0)
    return {
      kind: "wrong-version",
      details: { ...references(), versions: [earlier.stat.version, later.stat.version] },
    };

  const oldData = dataOf(earlier.step);
  const newData = dataOf(later.step);
  const dataDiffer = oldData !== undefined && newData !== undefined && oldData !== newData;
  return isSameWrite && dataDiffer ? { kind: "data-differ", details: references() } : undefined;
}

function dataOf({ op, data }: Step): string | null | undefined {
  return op === "getData" || op === "setData" || op === "create" ? data : undefined;
}

/**
 * A znode exists from its czxid to each response that shows it. It appears and disappears only where a
 * transaction can have done that.
 */
function checkPresences(
  path: string,
  { presences, sightings, changes }: PathFacts,
  facts: HistoryFacts,
  guarantee: GuaranteeCheck,
): void {
  const parent = facts.byPath.get(parentPath(path));
  const inLists = listedAfterChanges(nodeName(path), changes, parent?.lists ?? []);
  const all = [...presences, ...inLists].sort((a, b) => a.zxid - b.zxid);
  const pathHistory = { changes, parentSightings: parent?.sightings ?? [] };

  for (const [index, now] of all.entries()) {
    const later = firstSightingFrom(sightings, now.zxid + 1);
    const mustExist = later !== undefined && later.stat.czxid <= now.zxid;
    if (mustExist && !now.exists) {
      guarantee.broken({
        kind: "missing-znode",
        details: { path, now: referToPresence(now), later: referTo(later.step), created: later.stat.czxid },
        at: now.shownBy ?? later.step.reply,
        with: [later.step.reply],
        blame: blameShown(now.shownBy, later.step.reply),
        path,
      });
      continue;
    }

    const before = all[index - 1];
    if (before === undefined || before.exists === now.exists) continue;
    if (mayBeCreatedOrDeleted(pathHistory, before.zxid, now.zxid, facts)) continue;
    const event = now.shownBy ?? before.shownBy;
    // If both facts come from the log, no response is wrong.
    if (event === undefined) continue;
    guarantee.broken({
      kind: "unexplained-presence",
      details: { path, before: referToPresence(before), now: referToPresence(now) },
      at: event,
      with: [before.shownBy],
      blame: blameShown(event, before.shownBy),
      path,
    });
  }
}

function referToPresence({ exists, zxid, shownBy }: Presence) {
  return { exists, zxid, shownBy: shownBy?.place };
}

/** True if a transaction in this range of zxids can have created or deleted the znode. */
function mayBeCreatedOrDeleted(
  { changes, parentSightings }: { changes: readonly KnownChange[]; parentSightings: readonly SeenStat[] },
  after: Zxid,
  upTo: Zxid,
  facts: HistoryFacts,
): boolean {
  const first = firstThat(changes.length, (index) => changes[index]!.zxid > after);
  for (let at = first; at < changes.length && changes[at]!.zxid <= upTo; at++) {
    if (changes[at]!.type !== "data") return true;
  }

  // No known transaction did it, so the range must have room for an unknown one.
  if (after === upTo || facts.knowsAll(after, upTo)) return false;
  // That one would have raised the parent's pzxid, which a later Stat of the same parent would show.
  const parent = firstSightingFrom(parentSightings, upTo + 1)?.stat;
  const isParentUnchanged = parent !== undefined && parent.czxid <= after && parent.pzxid <= after;
  return !isParentUnchanged;
}

function firstSightingFrom(sightings: readonly SeenStat[], zxid: Zxid): SeenStat | undefined {
  return sightings[firstThat(sightings.length, (at) => sightings[at]!.step.zxid >= zxid)];
}

/** What the first list after each change says about a child. Later lists are compared with that one. */
function listedAfterChanges(
  name: string,
  changes: readonly KnownChange[],
  lists: readonly Step[],
): readonly Presence[] {
  const next = changes.flatMap(({ zxid, type }) =>
    type === "data" ? [] : (lists[firstThat(lists.length, (at) => lists[at]!.zxid >= zxid)] ?? []),
  );
  return [...new Set(next)].map(({ zxid, children = [], reply }) => ({
    zxid,
    exists: children.includes(name),
    shownBy: reply,
  }));
}

/** Lists with the same pzxid have the same names. */
function checkLists(path: string, { lists }: PathFacts, guarantee: GuaranteeCheck): void {
  for (const [at, step] of lists.entries()) {
    const before = lists[at - 1];
    if (before === undefined) continue;
    const mayHaveChanged =
      before.zxid !== step.zxid && (step.stat === undefined || step.stat.pzxid > before.zxid);
    if (mayHaveChanged) continue;
    const names = new Set(before.children);
    if (names.size !== step.children?.length || step.children.some((name) => !names.has(name)))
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
