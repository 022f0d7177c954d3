import { type Zxid, formatZxid } from "../../model/zxid.ts";
import { type EventPlace, eventName } from "../event-names.ts";
import { type Sentences, type Pair, type KindOfChange, type OperationReference, nameOf } from "./words.ts";

/** A change at `zxid`, or between `after` and it. Without an event, the log shows it. */
export type ChangeReference = {
  type: KindOfChange;
  after?: Zxid | undefined;
  zxid: Zxid;
  shownBy?: EventPlace | undefined;
};

/** Whether a znode existed at a zxid. */
type Presence = { exists: boolean; zxid: Zxid; shownBy?: EventPlace | undefined };

/** A response with a Stat of a znode. */
type Sighting = { operation: OperationReference; path: string };

/** The details of findings about contradictions in a history that lacks writes. */
export interface FactDetails {
  "change-not-made": { path: string; change: ChangeReference };
  "stat-lacks-change": { seen: Sighting; change: ChangeReference };
  "version-skipped": { seen: Sighting; version: number; replaced: number };
  "name-given-again": { path: string; later: OperationReference; earlier: OperationReference };
  "wrong-version": { seen: Sighting; earlier: OperationReference; versions: Pair<number> };
  "data-differ": { seen: Sighting; earlier: OperationReference };
  "missing-znode": { path: string; now: Presence; later: OperationReference; created: Zxid };
  "unexplained-presence": { path: string; before: Presence; now: Presence };
  "children-differ": { path: string; later: OperationReference; earlier: OperationReference };
  "unwatched-event": { event: EventPlace; type: string; path: string };
  "unreported-change": {
    setBy: OperationReference;
    path: string;
    change: ChangeReference;
    response: EventPlace & { f: string; zxid: Zxid };
  };
}

/** Their sentences. */
export const factSentences: Sentences<FactDetails> = {
  "change-not-made": ({ path, change }) =>
    `${path} shows ${describeChange(change)}, but that transaction did something else`,
  "stat-lacks-change": ({ seen, change }) => `${shows(seen)} without ${describeChange(change)}`,
  "version-skipped": ({ seen, version, replaced }) =>
    `${shows(seen)} in version ${version}, although its request required version ${replaced}`,
  "name-given-again": ({ path, later, earlier }) =>
    `${nameOf(later)} got the name ${path}, which ${nameOf(earlier)} had got in another epoch`,
  "wrong-version": ({ seen, earlier, versions }) =>
    `${shows(seen)} in version ${versions[1]}, after ${nameOf(earlier)} showed version ${versions[0]}`,
  "data-differ": ({ seen, earlier }) =>
    `${shows(seen)} with other data than ${nameOf(earlier)}, in the same version`,
  "missing-znode": ({ path, now, later, created }) =>
    `${path} ${presence(now)}, although ${nameOf(later)} shows that it has existed since ${formatZxid(created)}`,
  "unexplained-presence": ({ path, before, now }) =>
    `${path} ${presence(before)} and ${presence(now)}, although nothing created or deleted it in between`,
  "children-differ": ({ path, later, earlier }) =>
    `${nameOf(later)} and ${nameOf(earlier)} list different children of ${path}, ` +
    "although none was created or deleted in between",
  "unwatched-event": ({ event, type, path }) =>
    `${eventName(event)} reports ${type} ${path} to a connection without such a watch`,
  "unreported-change": ({ setBy, path, change, response }) =>
    `the watch that ${nameOf(setBy)} set did not report for ${path} ${describeChange(change)} ` +
    `before ${response.f} was answered at ${formatZxid(response.zxid)} (${eventName(response)})`,
};

function describeChange({ type, after, zxid, shownBy }: ChangeReference): string {
  const what = {
    created: "its creation",
    deleted: "its deletion",
    data: "a write",
    children: "a change of its children",
  };
  const when = after === undefined ? "at" : `between ${formatZxid(after)} and`;
  return `${what[type]} ${when} ${formatZxid(zxid)} (${source(shownBy)})`;
}

function presence({ exists, zxid, shownBy }: Presence): string {
  return `${exists ? "exists" : "is missing"} at ${formatZxid(zxid)} (${source(shownBy)})`;
}

function source(shownBy: EventPlace | undefined): string {
  return shownBy === undefined ? "in the log" : eventName(shownBy);
}

function shows({ operation, path }: Sighting): string {
  return `${nameOf(operation)} at zxid ${formatZxid(operation.zxid)} shows ${path}`;
}
