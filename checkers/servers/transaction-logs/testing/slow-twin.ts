import type { LoggedTransaction, ServerDisk, Zxid } from "../../../../model/index.ts";
import type { CheckName } from "../../../verdicts/checks/index.ts";

/**
 * The reference for the checker: the same analyses, computed directly from their definitions without indexes.
 * Every server has a vote. Returns "check server zxid" for each violation.
 */
export function slowTwin(disks: readonly ServerDisk[]): string[] {
  const found = new Set<string>();
  const violated = (check: CheckName, server: ServerDisk, zxid: Zxid): void =>
    void found.add(`${check} ${server.name} ${zxid}`);
  const quorum = Math.floor(disks.length / 2) + 1;
  const everyZxid = disks.flatMap(zxidsOf);
  for (const server of disks) {
    for (const [index, each] of recordsOf(server).entries()) {
      const before = recordsOf(server).slice(0, index);
      const first = before.find((other) => zxidOf(other) === zxidOf(each));
      const higher = before.some((other) => zxidOf(other) > zxidOf(each));
      if (higher && first === undefined) violated("zxid-order", server, zxidOf(each));
      if (first !== undefined && first.content !== each.content && !isReplaced(server, zxidOf(each)))
        violated("same-transaction", server, zxidOf(each));
    }
  }
  for (const zxid of everyZxid) {
    const keeping = disks.filter((server) => isKept(server, zxid));
    const other = keeping.find((server) => contentOf(server, zxid) !== contentOf(keeping[0]!, zxid));
    if (other !== undefined) violated("same-transaction", either(other, keeping[0]!), zxid);

    const losing = disks.filter((server) => isLost(server, zxid));
    for (const one of keeping) {
      for (const two of losing) {
        const agreeLater = zxidsOf(one).some((later) => later > zxid && zxidsOf(two).includes(later));
        const snapshots = [...one.snapshots, ...two.snapshots];
        if (agreeLater && snapshots.every((each) => each.zxid < zxid))
          violated("prefixes-agree", either(one, two), zxid);
      }
    }
    const skipping = losing.filter((server) =>
      zxidsOf(server).some((later) => later > zxid && epochOf(later) === epochOf(zxid)),
    );
    const forGood = keeping.filter((server) =>
      zxidsOf(server).some((later) => epochOf(later) > epochOf(zxid)),
    );
    const perhaps = disks.filter((server) => !losing.includes(server) && reaches(server, zxid));
    if (keeping.length >= quorum) for (const server of losing) violated("nothing-missing", server, zxid);
    else if (skipping.length > 0) for (const server of skipping) violated("nothing-missing", server, zxid);
    else if (losing.length === 0 || forGood.length === 0) continue;
    else if (perhaps.length >= quorum && losing.length < quorum)
      for (const server of losing) violated("nothing-missing", server, zxid);
    else for (const server of forGood) violated("nothing-kept", server, zxid);
  }
  for (const server of disks) {
    for (const next of zxidsOf(server)) {
      // A leader numbers its proposals consecutively, so a missing zxid right before this one was also
      // proposed.
      for (let zxid = next - 1; counterOf(next) > 0 && counterOf(zxid) > 0; zxid -= 1) {
        if (zxidsOf(server).includes(zxid)) break;
        if (isLost(server, zxid) && !everyZxid.includes(zxid)) violated("nothing-missing", server, zxid);
      }
    }
  }
  return [...found].sort();
}

function recordsOf(server: ServerDisk): LoggedTransaction[] {
  return server.logs.flatMap((log) => log.records);
}

function zxidsOf(server: ServerDisk): Zxid[] {
  return recordsOf(server).map(zxidOf);
}

function zxidOf(each: LoggedTransaction): Zxid {
  return each.transaction.header.zxid;
}

function epochOf(zxid: Zxid): number {
  return Math.floor(zxid / 2 ** 32);
}

function counterOf(zxid: Zxid): number {
  return zxid % 2 ** 32;
}

function contentOf(server: ServerDisk, zxid: Zxid): string | undefined {
  return recordsOf(server).find((each) => zxidOf(each) === zxid)?.content;
}

/** The server has reached this zxid, in its log or in a snapshot. */
function reaches(server: ServerDisk, zxid: Zxid): boolean {
  return [...zxidsOf(server), ...server.snapshots.map((snapshot) => snapshot.zxid)].some(
    (each) => each >= zxid,
  );
}

/**
 * A snapshot with a zxid that the log lacks replaced all records before it. That snapshot may have been
 * deleted.
 */
function isReplaced(server: ServerDisk, zxid: Zxid): boolean {
  const isOlderThanAll = server.snapshots.every((snapshot) => zxid < snapshot.zxid);
  if (server.snapshots.length >= 3 && isOlderThanAll) return true;
  return server.snapshots.some(
    (snapshot) =>
      !zxidsOf(server).includes(snapshot.zxid) &&
      zxidsOf(server).some((logged) => zxid <= logged && logged < snapshot.zxid),
  );
}

/** Logged in its place, and not replaced. */
function isKept(server: ServerDisk, zxid: Zxid): boolean {
  const at = zxidsOf(server).indexOf(zxid);
  const isLate = zxidsOf(server)
    .slice(0, at)
    .some((before) => before > zxid);
  return at !== -1 && !isLate && !isReplaced(server, zxid);
}

/** The server logged later transactions, and no snapshot from before these can have it. */
function isLost(server: ServerDisk, zxid: Zxid): boolean {
  const later = zxidsOf(server).filter((each) => each > zxid);
  if (later.length === 0 || zxidsOf(server).includes(zxid)) return false;
  const next = Math.min(...later);
  const snapshots = server.snapshots.map((snapshot) => snapshot.zxid);
  if (snapshots.some((snapshot) => zxid <= snapshot && snapshot < next)) return false;
  const beginsWithLog = !snapshots.some((snapshot) => snapshot < (server.logs[0]?.firstZxid ?? 0));
  if (beginsWithLog && next <= (server.logs[0]?.firstZxid ?? 0)) return false;
  // The oldest logs may have been deleted, if the server starts without them. These disks have one log each.
  const isBeforeAll = next === zxidsOf(server)[0] && snapshots.some((snapshot) => snapshot >= next);
  const isGap = counterOf(next) > 1 && !snapshots.includes(next - 1);
  if (isBeforeAll && isGap && snapshots.some((snapshot) => snapshot < next)) return false;
  // Three snapshots, none of them the initial one: older ones may have been deleted.
  return snapshots.length < 3 || next > Math.min(...snapshots);
}

/** Stands for two servers, of which either may be the wrong one. */
function either(one: ServerDisk, other: ServerDisk): ServerDisk {
  return { ...one, name: [one.name, other.name].toSorted().join() };
}
