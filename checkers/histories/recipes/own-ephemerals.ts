import { type Event, fieldsOf, isFinalRead, pairOperations } from "../../../model/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import type { BrokenGuarantee, GuaranteeCheck } from "../../verdicts/guarantee-check.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";

/**
 * Checks ephemeral znodes as their clients see them, without zxids. A session finds its own ephemeral znode
 * on any server, unless a client requested its deletion. The final lists of the children of `parent` have no
 * znode of a session that was closed before. `checkLeases` judges the sessions that must expire. O(n).
 */
export function checkOwnEphemerals(events: readonly Event[], parent: string): Verdict[] {
  const survival = beginCheck("own-ephemerals-stay");
  const cleanup = beginCheck("ephemerals-go");

  const operations = pairOperations(events);
  // By path: the response to the last successful create so far.
  const created = new Map<string, Event>();
  const deletesByPath = Map.groupBy(
    operations.filter(({ f, completion }) => f === "delete" && completion?.type !== "fail"),
    ({ invocation }) => pathOf(invocation),
  );
  // By path: from when on a delete may have removed that znode.
  const deletableFrom = new Map<string, number>();
  const finalListsAt: number[] = [];
  const closedAt = new Map(
    events
      .filter(({ f, type }) => f === "closeSession" && type === "ok")
      .map(({ session, index }) => [session, index]),
  );

  for (const { f, invocation, completion } of operations) {
    const path = pathOf(invocation);
    if (completion === undefined) continue;
    if (f === "create" && completion.type === "ok") {
      const deletion = deletesByPath
        .get(path)
        ?.find(({ completion: end }) => end?.type !== "ok" || end.index > invocation.index);
      created.set(path, completion);
      deletableFrom.set(path, deletion?.invocation.index ?? Infinity);
    }
    const isLookup = f === "exists" || f === "sync+exists";
    if (isLookup && completion.index < (deletableFrom.get(path) ?? 0))
      checkLookup(invocation, completion, created.get(path), survival);

    const listsParent = f === "sync+getChildren" && path === parent;
    if (listsParent && completion.type === "ok" && isFinalRead(invocation)) {
      cleanup.checked();
      finalListsAt.push(invocation.index);
      for (const survivor of findSurvivors(invocation, completion, created, closedAt))
        cleanup.broken(survivor);
    }
  }
  const firstEndAt = [...created.values()].reduce(
    (first, { session }) => Math.min(first, closedAt.get(session) ?? Infinity),
    Infinity,
  );
  cleanup.covered(finalListsAt.filter((index) => index > firstEndAt).length);
  return [
    survival.verdict("a session finds the ephemeral znodes that it made", "looks"),
    cleanup.verdict("ephemeral znodes are gone when their sessions are over", "final lists"),
  ];
}

/** Only a lookup by the creating session counts: another one may read from a server that lags. */
function checkLookup(
  invocation: Event,
  completion: Event,
  creation: Event | undefined,
  survival: GuaranteeCheck,
): void {
  if (creation?.session === undefined || creation.session !== completion.session) return;
  const path = pathOf(invocation);
  if (completion.type === "ok") survival.checked();
  else if (completion.error === "NoNode") {
    survival.broken({
      kind: "missing-ephemeral",
      details: { session: creation.session, path, server: completion.server },
      at: completion,
      with: [creation, invocation],
      path,
    });
  }
}

/** `created` has the completed creates by path, and `closedAt` the indexes of the closes by session. */
function findSurvivors(
  invocation: Event,
  completion: Event,
  created: ReadonlyMap<string, Event>,
  closedAt: ReadonlyMap<string | undefined, number>,
): BrokenGuarantee[] {
  const names = (fieldsOf(completion.value)["children"] ?? []) as readonly string[];
  return names.flatMap((name) => {
    const path = `${pathOf(invocation)}/${name}`;
    const creation = created.get(path);
    if (creation?.session === undefined || (closedAt.get(creation.session) ?? Infinity) > invocation.index)
      return [];
    return {
      kind: "surviving-ephemeral",
      details: { name },
      at: completion,
      with: [creation, invocation],
      path,
    };
  });
}

function pathOf(invocation: Event): string {
  return String(fieldsOf(invocation.value)["path"] ?? "");
}
