import { nodeName, noOwner, parentPath, sequenceNumber } from "../../../model/sequential/znodes/index.ts";
import { plural } from "../../../model/plural.ts";
import { isSessionId, type ZnodeCall } from "../zookeeper/history/calls.ts";
import { writesOf } from "../zookeeper/history/written.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";

/** Something that an application did, as a sentence and a table. It is a guess, and never a verdict. */
export interface Observation {
  readonly name: string;
  readonly summary: string;
  readonly columns: readonly string[];
  readonly rows: readonly (readonly (string | number)[])[];
}

const rowsMax = 200;

/** Words in the names of elections and locks. "block" does not count as "lock". */
const electionNames = /lead|elect|latch|controller|master|primary|(?<!b)lock|owner|active/i;

/** An ephemeral znode that may take part in the election at `path`. */
interface Candidacy {
  readonly path: string;
  readonly session: string;
  readonly suggestsElection: boolean;
}

interface LikelyElection {
  readonly path: string;
  /** The most often updated znode beside it that its owners write; empty if there is none. */
  readonly sibling: string;
  readonly candidates: number;
  /** The updates of the sibling by sessions that are not candidates. */
  readonly foreignWrites: number;
}

/**
 * Paths that look like elections or locks, except the one that was `checked`. Each row begins with the path.
 */
export function observe({ answered }: ZookeeperHistory, checked?: string): readonly Observation[] {
  const all = byBusiestPath(answered.flatMap(candidaciesIn));
  // Such a znode belongs to its own session, as that of a member does. No election guards it.
  const ephemeralPaths = new Set(all.map(([path]) => path));
  const found = all.filter(
    ([path, candidacies]) => path !== checked && candidacies.some(({ suggestsElection }) => suggestsElection),
  );
  // A member that returns also finds its znode in use, so a name is the better sign.
  found.sort(([a], [b]) => Number(hasElectionName(b)) - Number(hasElectionName(a)));
  const updatesByPath = byBusiestPath(answered.flatMap(updatesIn));

  const elections = found.slice(0, rowsMax).map(([path, candidacies]): LikelyElection => {
    const sessions = new Set(candidacies.map(({ session }) => session));
    // The groups are sorted by size, so the first sibling is the one with the most updates.
    const [sibling = "", updates = []] =
      updatesByPath.find(
        ([other, writes]) =>
          other !== path &&
          parentPath(other) === parentPath(path) &&
          !ephemeralPaths.has(other) &&
          writes.some(({ session }) => sessions.has(session)),
      ) ?? [];
    // A connection whose session id is unknown may belong to a candidate, so its writes do not count.
    const foreign = updates.filter(({ session }) => isSessionId(session) && !sessions.has(session));
    return { path, sibling, candidates: sessions.size, foreignWrites: foreign.length };
  });

  if (elections[0] === undefined) return [];
  const table = {
    name: "elections",
    summary: summarize(elections[0], found.length - 1),
    columns: ["path", "busiest sibling", "candidates", "its writes by other sessions"],
    rows: elections.map(({ path, sibling, candidates, foreignWrites }) => [
      path,
      sibling,
      candidates,
      foreignWrites,
    ]),
  };
  return [table];
}

function byBusiestPath<Item extends { readonly path: string }>(items: readonly Item[]): [string, Item[]][] {
  return [...Map.groupBy(items, ({ path }) => path)].sort(([, a], [, b]) => b.length - a.length);
}

function summarize({ path, sibling, foreignWrites }: LikelyElection, otherCount: number): string {
  const others = otherCount > 0 ? `, like ${plural(otherCount, "more path")}` : "";
  const summary = `Not checked: ${path} looks like an election or a lock${others}.`;
  if (foreignWrites === 0) return summary;
  return `${summary} ${plural(foreignWrites, "write")} of ${sibling} came from sessions not seen as candidates; if only the leader may write it, add --guards ${sibling}.`;
}

function updatesIn(call: ZnodeCall): readonly { path: string; session: string }[] {
  if (call.outcome !== "ok") return [];
  return writesOf(call)
    .filter(({ op }) => op === "setData")
    .map(({ path }) => ({ path, session: call.session }));
}

/** The ephemeral znodes that a request shows, creates, or tries to create although they exist. */
function candidaciesIn(call: ZnodeCall): readonly Candidacy[] {
  const owner = call.readsTree ? (call.stat?.ephemeralOwner ?? noOwner) : noOwner;
  if (owner !== noOwner) return [candidacyOf(call.path, owner, call)];
  if (call.outcome !== "ok" && call.error !== "NodeExists") return [];
  return writesOf(call)
    .filter(({ mode }) => mode.startsWith("ephemeral"))
    .map(({ path }) => candidacyOf(path, call.session, call));
}

/**
 * Ids and members are ephemeral znodes too. So a znode suggests an election only by its name, or if somebody
 * waits for it. Elections have two forms:
 * - a queue, such as /app/n-0000000007, whose path is the parent: a waiter watches another session's znode;
 * - a fixed name, such as /controller: a waiter's create is refused.
 */
function candidacyOf(znode: string, candidate: string, call: ZnodeCall): Candidacy {
  const isQueued = sequenceNumber(znode) !== undefined;
  const path = isQueued ? parentPath(znode) : znode;
  const waits = isQueued ? call.setsWatches && candidate !== call.session : call.error === "NodeExists";
  return { path, session: candidate, suggestsElection: waits || [path, znode].some(hasElectionName) };
}

function hasElectionName(path: string): boolean {
  return electionNames.test(nodeName(path));
}
