import { nodeName, noOwner, parentPath, sequenceNumber } from "../../model/sequential/znodes/index.ts";
import { groupBy } from "../group-by.ts";
import type { Step } from "../zookeeper/history/steps.ts";
import { writesOf } from "../zookeeper/history/written.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import { type Observation, counted, rowsMax } from "./observation.ts";

const electionNames = /lead|elect|latch|controller|master|primary|(?<!b)lock|owner|active/i;

/**
 * Paths that look like elections or locks, except the one that was `checked`. Each row begins with the path.
 */
export function observeElections({ answered }: ZookeeperHistory, checked: string | undefined): Observation {
  const found = [...groupBy(answered.flatMap(candidaciesIn), ({ path }) => path)]
    .filter(
      ([path, candidacies]) =>
        path !== checked && candidacies.some(({ suggestsElection }) => suggestsElection),
    )
    .sort(([, a], [, b]) => b.length - a.length);

  const updates = answered.flatMap((step) =>
    writesOf(step).flatMap(({ op, path }) =>
      op === "setData" && step.outcome === "ok" ? [{ path, step }] : [],
    ),
  );
  const busiest = [...groupBy(updates, ({ path }) => path)].sort(([, a], [, b]) => b.length - a.length);

  const rows = found.slice(0, rowsMax).map(([path, candidacies]) => {
    const sessions = new Set(candidacies.map(({ session }) => session));
    const [sibling = "", writes = []] =
      busiest.find(([other]) => other !== path && parentPath(other) === parentPath(path)) ?? [];
    const foreign = writes.filter(({ step }) => step.session.startsWith("0x") && !sessions.has(step.session));
    return [path, sibling, sessions.size, foreign.length] as const;
  });

  const [path, sibling, , foreign = 0] = rows[0] ?? [];
  return {
    name: "elections",
    summary:
      `Not checked: ${path} looks like an election or a lock` +
      (found.length > 1 ? `, like ${counted(found.length - 1, "more path")}.` : ".") +
      (foreign > 0
        ? ` ${counted(foreign, "write")} of ${sibling} came from sessions not seen as candidates; if only the leader may write it, add --guards ${sibling}.`
        : ""),
    columns: ["path", "busiest sibling", "candidates", "its writes by other sessions"],
    rows,
  };
}

/**
 * The ephemeral znodes that a request creates or shows. Ids and members are such znodes too, but nobody waits
 * for them.
 */
function candidaciesIn(step: Step): readonly { path: string; session: string; suggestsElection: boolean }[] {
  const owner = step.readsTree ? (step.stat?.ephemeralOwner ?? noOwner) : noOwner;
  const isRefused = step.error === "NodeExists";
  const creates = step.outcome === "ok" || isRefused ? writesOf(step) : [];
  const znodes = owner === noOwner ? creates.filter(({ mode }) => mode.startsWith("ephemeral")) : [step];
  return znodes.map(({ path: znode }) => {
    const isQueued = sequenceNumber(znode) !== undefined;
    const path = isQueued ? parentPath(znode) : znode;
    const waits = isQueued ? step.setsWatches && owner !== step.session : isRefused;
    const suggestsElection =
      waits || electionNames.test(nodeName(path)) || electionNames.test(nodeName(znode));
    return { path, session: owner === noOwner ? step.session : owner, suggestsElection };
  });
}
