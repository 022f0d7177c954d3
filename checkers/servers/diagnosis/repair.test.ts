import { describe, expect, test } from "vitest";
import { type LoggedTransaction, type ServerDisk, blamedServers } from "../../../model/index.ts";
import { serverConfigOf } from "../../../model/server-config.ts";
import { creation, digested, s1, snap, txn } from "../transaction-logs/testing/rows.ts";
import type { DiskOptions } from "../transaction-logs/testing/server-disks.ts";
import type { Diagnosis } from "./index.ts";
import { type Given, diagnosed, role } from "./testing/diagnosed.ts";

type Log = readonly LoggedTransaction[];

/** The same record from another time, in minutes. */
function later(minutes: number, { transaction, ...record }: LoggedTransaction): LoggedTransaction {
  const header = { ...transaction.header, timeMs: transaction.header.timeMs + 60_000 * minutes };
  return { ...record, content: `${record.content} ${minutes}`, transaction: { ...transaction, header } };
}

const create = (zxid: number, path: string) => txn(zxid, { ...creation(path), parentCversion: -1 });
const set = (zxid: number, path: string) => txn(zxid, { type: "setData", path, data: `${zxid}`, version: 1 });
const remove = (zxid: number, path: string) => txn(zxid, { type: "delete", path });
const protect = (zxid: number) =>
  txn(zxid, { type: "setACL", path: "/a", acl: [{ scheme: "ip", id: "::1", permissions: 1 }], version: 1 });
const opens = (zxid: number) => txn(zxid, { type: "createSession", timeoutMs: 1 });

function has(log: Log, options: DiskOptions = {}): Given & { readonly disk: ServerDisk } {
  return { disk: s1(log, { snapshots: [snap(0, [])], ...options }) };
}
const broken = (log: Log, behind: Log = []): Given =>
  has(log, {
    end: {
      kind: "damaged",
      offset: 99,
      reason: "checksum",
      salvaged: { records: behind, isIncomplete: false },
    },
  });
/** Only a snapshot is left of this log. */
const purged = (zxid: number, log: Log): Given => has(log.slice(-1), { snapshots: [snap(zxid, log)] });
const onlyMyid: Given = { disk: { name: "", logs: [], snapshots: [] } };
const withoutLogs: Given = { disk: { ...has([]).disk, logs: [] } };

const past = [create(11, "/a"), create(12, "/b")];
const sound = has(past);
const anew = [later(5, create(11, "/x"))];
const next = has([...past, create(21, "/z")]);
const tail = [...past, set(13, "/a")];
const committed = [...tail, opens(14), set(15, "/b")];
const overwritten = has([...past, set(21, "/a"), set(22, "/b")]);
const unlinked = purged(23, [create(21, "/x"), create(22, "/y"), remove(23, "/y")]);

function diagnosisOf(servers: readonly Given[], unread: readonly string[] = []): Promise<Diagnosis> {
  const members = "server.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2";
  const config = serverConfigOf({
    zooCfg: `dataDir=/d\ndataLogDir=/l\ninitLimit=1\nsyncLimit=1\n${members}`,
  });
  const numbered = servers.map((each, at) => ({
    ...each,
    disk: { ...each.disk!, id: at + 1, config },
  }));
  return diagnosed(numbered, { unread, release: "3.9.6" });
}

type Row = readonly [what: string, expected: string, ...servers: readonly Given[]];

describe("one-history", () => {
  test.for<Row>([
    ["equal disks", "", sound, sound, sound],
    ["one empty disk", "", sound, sound, onlyMyid],
    ["two empty disks", "stale-quorum s2 s3", sound, onlyMyid, onlyMyid],
    ["two disks whose logs were left out", "", sound, withoutLogs, withoutLogs],
    ["two disks of an older epoch", "stale-quorum s2 s3", next, sound, sound],
    ["two disks that were copied earlier", "", has(committed), sound, sound],
    [
      "two disks that are hours behind",
      "stale-quorum s2 s3",
      has([...tail, later(61, set(14, "/b"))]),
      sound,
      sound,
    ],
    ["one zxid at two times", "began-again s2 s3", sound, has(anew), has(anew)],
    ["a tree that has never lost a znode", "began-again s2", sound, purged(21, [create(21, "/x")])],
    ["a tree in which all may have been deleted", "unrelated-disks s2", sound, unlinked],
    ["a tree that lacks more than it has deleted", "began-again s2", has(committed), unlinked],
    ["a deletion that was purged", "", sound, purged(22, [...past, remove(21, "/a"), set(22, "/b")])],
    ["a proposal that the next epoch lacks", "", has(tail), next, next],
    ["the same before a later session", "znodes-lost s2 s3", has(committed), next, next],
    [
      "the same long before the last one",
      "znodes-lost s2 s3",
      has([...tail, later(11, set(14, "/b"))]),
      next,
      next,
    ],
    ["a lost write that was overwritten", "znodes-lost s2 s3", has(committed), overwritten, overwritten],
    [
      "a lost deletion",
      "znodes-lost s2 s3",
      has([...past, remove(13, "/a"), opens(14), set(15, "/b")]),
      next,
      next,
    ],
    ["a proposed deletion", "", has([...past, remove(13, "/a")]), next, next],
    [
      "a new epoch without a write",
      "znodes-lost s2",
      has(committed),
      has(past, { currentEpoch: 2, acceptedEpoch: 2 }),
    ],
    [
      "an empty snapshot from a leader",
      "began-again s1",
      has(past, { snapshots: [snap(0, []), snap(20, [])] }),
    ],
    [
      "a snapshot that lacks writes, which were overwritten since",
      "znodes-lost s1",
      has([...committed, set(22, "/a"), set(23, "/b")], { snapshots: [snap(0, []), snap(21, past)] }),
    ],
    [
      "a snapshot that lacks the writes of an older one, whose log is gone",
      "writes-dropped s1",
      has([create(21, "/z")], { snapshots: [snap(13, tail), snap(20, past)] }),
    ],
    [
      "the same with those writes",
      "",
      has([create(21, "/z")], { snapshots: [snap(13, tail), snap(20, tail)] }),
    ],
    [
      "a snapshot that lacks a logged proposal",
      "",
      has([...tail, create(21, "/z")], { snapshots: [snap(0, []), snap(13, tail), snap(20, past)] }),
    ],
    [
      "the same after a purge of the first snapshot",
      "",
      has([...tail, create(21, "/z")], { snapshots: [snap(13, tail), snap(20, past)] }),
    ],
    [
      "a lost write whose commit shows only before the oldest snapshot",
      "znodes-lost s1",
      has([...committed, create(21, "/z")], { snapshots: [snap(15, committed), snap(20, past)] }),
    ],
    [
      "the same before the server rejoins",
      "znodes-lost s2 s3",
      has(committed, { snapshots: [snap(15, committed)] }),
      next,
      next,
    ],
    [
      "a dropped write whose record was purged, while a later record is left",
      "writes-dropped s1",
      has([set(15, "/b"), create(21, "/z")], { snapshots: [snap(15, committed), snap(20, past)] }),
    ],
    ["that write before the server rejoins", "writes-dropped s2 s3", purged(15, committed), next, next],
    ["a snapshot that continues the log", "", has(past, { snapshots: [snap(0, []), snap(13, tail)] })],
  ])("%s", async ([, expected, ...servers]) => {
    const { checks } = await diagnosisOf(servers);
    const { findings = [] } = checks.find(({ name }) => name === "one-history")!;
    const found = findings.map(({ kind, blame }) => [kind, ...blamedServers(blame)].join(" "));
    expect(found.join(", ")).toContain(expected);
    expect(found.length > 0).toBe(expected !== "");
  });
});

function brief({ steps }: Diagnosis): string {
  return steps
    .map((step) =>
      [step.kind, "servers" in step ? step.servers : [], "znodes" in step ? step.znodes : []]
        .flat()
        .join(" "),
    )
    .join(", ");
}

const resync = "copy, stop s1, move-aside s1, start s2 s3, start s1";
const recovered = has([...anew, later(5, create(12, "/a")), later(5, create(13, "/b"))]);

const idle = has([...past, opens(21)]);
const deleting = purged(22, [...past, opens(13), set(14, "/a"), create(21, "/y"), remove(22, "/y")]);
const damage = { kind: "damaged", offset: 99, reason: "checksum" } as const;
const mixed = has([set(14, "/a")], { snapshots: [snap(13, [...anew, ...past])], end: damage });
const digestDiffers = has([digested(...past, set(14, "/a"))], {
  snapshots: [snap(13, [...past, create(13, "/x")])],
  end: damage,
});

describe("steps", () => {
  test.for<Row>([
    ["nothing is broken", "", sound, next, next],
    ["a damaged follower", resync, broken(past), { ...next, ...role("leader") }, next],
    ["its znodes were overwritten since", resync, broken(past), overwritten, overwritten],
    ["it still serves", "copy, stop s1, diagnose", { ...broken(past), ...role("follower") }, next, next],
    ["it alone has a write", "copy, keep s1, extract /a, diagnose", broken(tail), overwritten, overwritten],
    [
      "it alone has a deletion",
      "copy, keep s1, extract /a, diagnose",
      broken([...past, remove(13, "/a")]),
      next,
      next,
    ],
    [
      "it alone has an ACL",
      "copy, keep s1, extract /a, diagnose",
      broken([...past, protect(13)]),
      next,
      next,
    ],
    ["it alone has a record behind the damage", "copy, keep s1", broken(past, [set(14, "/a")]), next, next],
    [
      "nothing links it to the others",
      "copy, keep s1, extract /a /b, diagnose",
      broken(past),
      unlinked,
      unlinked,
    ],
    [
      "it has a znode of another history under a shared zxid",
      "copy, keep s1, extract /x, diagnose",
      mixed,
      deleting,
      deleting,
    ],
    [
      "only a digest shows that znode",
      "copy, keep s1, extract /x, diagnose",
      digestDiffers,
      deleting,
      deleting,
    ],
    ["writes that may be uncommitted", "copy, extract /a /b", purged(15, committed), idle, idle],
    ["a voter was left out", "copy, collect", broken(past), next],
    ["logs were left out", "copy, collect", broken(past), next, withoutLogs],
    ["logs may have been left out", "copy, collect", broken(past), next, onlyMyid],
    ["two empty disks", "copy, stop s1 s2, start s3 s1, start s2", onlyMyid, onlyMyid, sound],
    ["two histories", "copy, keep s1, extract /a /b, diagnose", sound, has(anew), has(anew)],
    ["the znodes were copied back", resync, sound, recovered, recovered],
  ])("%s", async ([, expected, ...servers]) => {
    expect(brief(await diagnosisOf(servers))).toBe(expected);
  });

  test("an unread file withholds the permission", async () => {
    expect(brief(await diagnosisOf([broken(past), next, next], ["log.5 was not read"]))).toBe(
      "copy, collect",
    );
  });
});
