import { formatZxid } from "../../../model/zxid.ts";
import { firstThat } from "../../ascending.ts";
import { PromiseCheck } from "../../promise-check.ts";
import { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { nameOf } from "../promises/describe.ts";
import { isSet } from "../watches/watch-kinds.ts";
import { describeChange } from "./contradictions.ts";
import { HistoryFacts, type KnownChange, PathFacts, changeAfter } from "./facts.ts";

/** A one-shot watch whose znode is known to change. */
interface Owed {
  readonly step: Step;
  readonly change: KnownChange;
}

/**
 * Finds one-shot watches that stayed silent although their connection got an answer from after a known change. It judges only
 * watches whose request is in the history. O(n log n + answers x watches that are due).
 */
export function checkMissedEvents(history: ZookeeperHistory, { byPath }: HistoryFacts): PromiseCheck {
  const promise = new PromiseCheck(
    "watches",
    "A watch reports a change before its client can read the change.",
  );
  /** By session and server, then by "data PATH" or "children PATH". */
  const owed = new Map<string, Map<string, Owed>>();
  /** The index of the last event that ended each such watch. A reply may be noted after an event that followed it. */
  const fired = new Map<string, number>();
  const moments = [
    ...history.answered.map((step) => ({ index: step.completedAt, step })),
    ...history.watches.map((watch) => ({ index: watch.index, watch })),
    ...history.sessions.map(({ index, what }) => ({ index, parted: what.session })),
  ].sort((a, b) => a.index - b.index);
  for (const moment of moments) {
    if ("parted" in moment) {
      owed.delete(moment.parted);
      continue;
    }
    if ("watch" in moment) {
      const { session, type, path } = moment.watch;
      for (const kind of type === "NodeChildrenChanged"
        ? ["children"]
        : type === "NodeDeleted"
          ? ["data", "children"]
          : ["data"]) {
        if (owed.get(session)?.delete(`${kind} ${path}`) === true) promise.checked();
        fired.set(`${session} ${kind} ${path}`, moment.index);
      }
      continue;
    }
    const { step } = moment;
    const { session, op, path, zxid } = step;
    if (zxid <= 0) continue;
    const own = owed.get(session) ?? new Map<string, Owed>();
    owed.set(session, own);
    for (const [key, { step: setting, change }] of own) {
      if (change.zxid > zxid || setting.server !== step.server) continue;
      own.delete(key);
      promise.broken(
        `the watch that ${nameOf(setting)} set did not report ${describeChange(change)} before ${nameOf(step)} was answered at ${formatZxid(zxid)}`,
        step.reply,
        [setting.reply, change.shownBy],
      );
    }
    // Before 3.9, a persistent watch replaces a one-shot watch.
    if (op === "removeWatches" || op === "addWatch")
      for (const kind of ["data", "children"]) own.delete(`${kind} ${path}`);
    if (op === "addWatch") promise.notJudged("they belong to persistent watches");
    if (!step.readsTree || !step.setsWatches || !isSet(step)) continue;
    const kind = op === "getChildren" ? "children" : "data";
    const facts = byPath.get(path);
    const change = changeAfter((kind === "children" ? facts?.childChanges : facts?.changes) ?? [], zxid);
    if (
      facts === undefined ||
      change === undefined ||
      (fired.get(`${session} ${kind} ${path}`) ?? -1) > step.invokedAt
    )
      continue;
    if (mayBeHidden(step, facts, history)) promise.notJudged("an ACL may hide them");
    else if (!own.has(`${kind} ${path}`)) own.set(`${kind} ${path}`, { step, change });
  }
  return promise;
}

/** A server sends an event only to a client that may read the znode. Somebody outside the history may have set its ACL. */
function mayBeHidden(
  { session, error, zxid, path }: Step,
  { sightings }: PathFacts,
  { unreadable }: ZookeeperHistory,
): boolean {
  if (unreadable.has(path)) return true;
  const later = sightings.slice(firstThat(sightings.length, (at) => sightings[at]!.step.zxid > zxid));
  if ((later[0]?.stat.aversion ?? 0) > 0) return true;
  return error === "NoNode" && !later.some(({ step }) => step.session === session && step.readsTree);
}
