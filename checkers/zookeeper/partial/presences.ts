import { nodeName, parentPath } from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { searchFirst, searchIndex } from "../../ascending.ts";
import { GuaranteeCheck } from "../../guarantee-check.ts";
import { referTo } from "../guarantees/describe.ts";
import type { Step } from "../history/steps.ts";
import { blameShown } from "./blame-shown.ts";
import { HistoryFacts } from "./facts.ts";
import { type KnownChange, PathFacts, type Presence, type SeenStat } from "./path-facts.ts";

/*
 * Checks what a partial history says about the existence of a znode. A *presence* says that it did or did not
 * exist at a zxid, and a *sighting* is a response with its Stat. All lists are sorted by zxid.
 */

/**
 * A znode exists from its czxid to each response that shows it. It appears and disappears only where a
 * transaction can have done that.
 */
export function checkPresences(
  path: string,
  { presences, sightings, changes }: PathFacts,
  facts: HistoryFacts,
  guarantee: GuaranteeCheck,
): void {
  const parent = facts.byPath.get(parentPath(path));
  const inLists = listedAfterChanges(nodeName(path), changes, parent?.lists ?? []);
  const allPresences = [...presences, ...inLists].sort((a, b) => a.zxid - b.zxid);

  for (const [index, now] of allPresences.entries()) {
    // Rule 1: if a Stat at zxid 9 has czxid 3, the znode existed all the time from 3 to 9.
    const laterStat = firstSightingAfter(sightings, now.zxid);
    const mustExist = laterStat !== undefined && laterStat.stat.czxid <= now.zxid;
    if (mustExist && !now.exists) {
      guarantee.broken({
        kind: "missing-znode",
        details: {
          path,
          now: referToPresence(now),
          later: referTo(laterStat.step),
          created: laterStat.stat.czxid,
        },
        at: now.shownBy ?? laterStat.step.reply,
        with: [laterStat.step.reply],
        blame: blameShown(now.shownBy, laterStat.step.reply),
        path,
      });
      continue;
    }

    // Rule 2: if two consecutive presences differ, a transaction between them must be able to explain that.
    const before = allPresences[index - 1];
    if (before === undefined || before.exists === now.exists) continue;
    const range = { after: before.zxid, upTo: now.zxid };
    if (hasKnownCause(changes, range) || mayHaveUnknownCause(parent, range, facts)) continue;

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

/** What the parent's first list after each creation or deletion says about the child. */
function listedAfterChanges(
  name: string,
  changes: readonly KnownChange[],
  lists: readonly Step[],
): readonly Presence[] {
  const nextLists = changes
    .filter(({ type }) => type !== "data")
    .flatMap((change) => searchFirst(lists, ({ zxid }) => zxid >= change.zxid) ?? []);
  return [...new Set(nextLists)].map(({ zxid, children = [], reply }) => ({
    zxid,
    exists: children.includes(name),
    shownBy: reply,
  }));
}

function firstSightingAfter(sightings: readonly SeenStat[], zxid: Zxid): SeenStat | undefined {
  return searchFirst(sightings, ({ step }) => step.zxid > zxid);
}

function referToPresence({ exists, zxid, shownBy }: Presence) {
  return { exists, zxid, shownBy: shownBy?.place };
}

/** The zxids between two presences that differ. */
interface Range {
  readonly after: Zxid;
  readonly upTo: Zxid;
}

/** True if a known transaction in the range has created or deleted the znode. */
function hasKnownCause(changes: readonly KnownChange[], { after, upTo }: Range): boolean {
  const start = searchIndex(changes, ({ zxid }) => zxid > after);
  const end = searchIndex(changes, ({ zxid }) => zxid > upTo);
  return changes.slice(start, end).some(({ type }) => type !== "data");
}

/** True if a transaction that the history lacks can have created or deleted the znode within the range. */
function mayHaveUnknownCause(
  parent: PathFacts | undefined,
  { after, upTo }: Range,
  facts: HistoryFacts,
): boolean {
  if (after === upTo || facts.knowsAll(after, upTo)) return false;

  // Such a transaction would have raised the parent's pzxid. So a later Stat of the parent rules it out, if
  // neither the parent nor its last change of children is newer than `after`.
  const parentStat = firstSightingAfter(parent?.sightings ?? [], upTo)?.stat;
  if (parentStat === undefined) return true;
  return parentStat.czxid > after || parentStat.pzxid > after;
}
