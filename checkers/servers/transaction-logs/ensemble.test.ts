import { expect, test } from "vitest";
import type { ServerDisk } from "../../../model/index.ts";
import { indexEnsemble, parseConfiguration } from "./ensemble.ts";
import { indexServerLog } from "./server-log.ts";
import { s1, s2, s3, snap, txn, zx } from "./testing/rows.ts";

test.each([
  ["server.2=b:1:2\n  server.10 : a:1:2:participant;2181", "10,2", 0],
  ["server.1=a:1:2\nserver.2 = b:1:2:Observer;2181", "1", 0],
  ["server.1=a:1:2;x:observer\n#server.2=b\n#version=5\n#weight.1=0", "1", 0],
  ["server.1=a\nserver.12=b\n weight.12 = 0 \nweight.1=01", "1", 0],
  ["server.1=a\nweight.1=0\n version=1a \n", "", 26],
  ["version=1z", "", 0],
])("%j has the voters '%s' in version %i", (text, key, version) => {
  expect(parseConfiguration(text)).toMatchObject({ key, version });
});

const members = (ids: string, version = 0): string =>
  `${ids.replaceAll(/\d/g, "server.$&=host\n")}version=${version}`;
const configured = (...texts: readonly string[]): readonly ServerDisk[] =>
  [s1, s2, s3].map((server, at) => ({
    ...server([11]),
    id: at + 1,
    configurations: texts.slice(at, at + 1),
  }));
const third = (disk: ServerDisk): readonly ServerDisk[] =>
  configured(members("123")).with(2, { ...disk, id: 3 });
const reconfig = txn(11, { type: "reconfig", path: "/zookeeper/config", data: members("3", 1), version: -1 });

test.each<readonly [string, string, number, readonly ServerDisk[]]>([
  ["all that have logged", "s1 s2", 2, [s1([11]), s2([11]), s3([])]],
  [
    "or have an epoch or a snapshot",
    "s1 s2 s3",
    2,
    [s1([], { currentEpoch: 1 }), s2([], { acceptedEpoch: 1 }), s3([], { snapshots: [0, zx(11)] })],
  ],
  ["the configured ones", "s1", 1, configured(members("1"))],
  ["some of five", "s1 s2 s3", 3, configured(members("12345"))],
  ["those without a myid", "s1 s2", 2, [{ ...s1([11]), configurations: [members("1")] }, s2([11])]],
  ["the newest configuration", "s3", 1, configured(members("12"), members("12"), members("3", 1))],
  ["the most common one", "s2", 1, configured(members("12"), members("2"), members("2"))],
  [
    "one in a snapshot",
    "s3",
    1,
    third(s3([], { snapshots: [{ ...snap(0, []), configuration: members("3", 1) }, zx(11)] })),
  ],
  ["one in a log", "s3", 1, third(s3([reconfig]))],
])("the voters are %s: %s, with a quorum of %i", (_, names, size, disks) => {
  const { voters, quorum } = indexEnsemble(disks.map(indexServerLog));
  expect([[...voters].map(({ name }) => name).join(" "), quorum]).toEqual([names, size]);
});

test("given names take precedence", () => {
  const { voters, quorum } = indexEnsemble(configured(members("1")).map(indexServerLog), ["s2", "s8", "s9"]);
  expect([[...voters].map(({ name }) => name), quorum]).toEqual([["s2"], 2]);
});
