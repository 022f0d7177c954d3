import { nodeName, noOwner, parentPath, sequenceNumber } from "../../model/sequential/znodes/index.ts";
import { isSessionId } from "../applications/known-sessions.ts";
import type { Step } from "../zookeeper/history/steps.ts";
import { writesOf } from "../zookeeper/history/written.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import { type Observation, counted, largestGroups, rowsMax } from "./observation.ts";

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
  /** The most often updated znode beside it, which it may guard; empty if there is none. */
  readonly sibling: string;
  readonly candidates: number;
  /** The updates of the sibling by sessions that are not candidates. */
  readonly foreignWrites: number;
}

/**
 * Paths that look like elections or locks, except the one that was `checked`. Each row begins with the path.
 */
export function observeElections({ answered }: ZookeeperHistory, checked: string | undefined): Observation {
  const found = largestGroups(answered.flatMap(candidaciesIn), ({ path }) => path).filter(
    ([path, candidacies]) => path !== checked && candidacies.some(({ suggestsElection }) => suggestsElection),
  );
  const updatesByPath = largestGroups(answered.flatMap(updatesIn), ({ path }) => path);

  const elections = found.slice(0, rowsMax).map(([path, candidacies]): LikelyElection => {
    const sessions = new Set(candidacies.map(({ session }) => session));
    const [sibling = "", updates = []] =
      updatesByPath.find(([other]) => other !== path && parentPath(other) === parentPath(path)) ?? [];
    const foreign = updates.filter(({ session }) => isSessionId(session) && !sessions.has(session));
    return { path, sibling, candidates: sessions.size, foreignWrites: foreign.length };
  });

  return {
    name: "elections",
    summary: elections[0] === undefined ? "" : summarize(elections[0], found.length - 1),
    columns: ["path", "busiest sibling", "candidates", "its writes by other sessions"],
    rows: elections.map(({ path, sibling, candidates, foreignWrites }) => [
      path,
      sibling,
      candidates,
      foreignWrites,
    ]),
  };
}

function summarize({ path, sibling, foreignWrites }: LikelyElection, otherCount: number): string {
  const others = otherCount > 0 ? `, like ${counted(otherCount, "more path")}` : "";
  const summary = `Not checked: ${path} looks like an election or a lock${others}.`;
  if (foreignWrites === 0) return summary;
  return `${summary} ${counted(foreignWrites, "write")} of ${sibling} came from sessions not seen as candidates; if only the leader may write it, add --guards ${sibling}.`;
}

function updatesIn(step: Step): readonly { path: string; session: string }[] {
  if (step.outcome !== "ok") return [];
  return writesOf(step)
    .filter(({ op }) => op === "setData")
    .map(({ path }) => ({ path, session: step.session }));
}

/**
 * The ephemeral znodes that a request creates or shows. Ids and members are such znodes too, but nobody waits
 * for them.
 */
function candidaciesIn(step: Step): readonly Candidacy[] {
  const owner = step.readsTree ? (step.stat?.ephemeralOwner ?? noOwner) : noOwner;
  const readsEphemeral = owner !== noOwner;
  const isRefused = step.error === "NodeExists";
  const writes = step.outcome === "ok" || isRefused ? writesOf(step) : [];
  const znodes = readsEphemeral ? [step] : writes.filter(({ mode }) => mode.startsWith("ephemeral"));
  return znodes.map(({ path: znode }) => {
    const isQueued = sequenceNumber(znode) !== undefined;
    const path = isQueued ? parentPath(znode) : znode;
    // In a queue, a waiter watches another session's znode. With a fixed name, its create is refused.
    const waits = isQueued ? step.setsWatches && owner !== step.session : isRefused;
    const suggestsElection =
      waits || electionNames.test(nodeName(path)) || electionNames.test(nodeName(znode));
    return { path, session: readsEphemeral ? owner : step.session, suggestsElection };
  });
}
