import { expect, test } from "vitest";
import { containsQuorum } from "./quorum/index.ts";
import { parseMembership, serverConfigOf } from "./server-config.ts";

test.each([
  ["server.2=b:1:2\n  server.10 : a:1:2:participant;2181", "2,10", 0],
  ["server.1=a:1:2\nserver.2 = b:1:2:Observer;2181", "1", 0],
  ["server.1=a:1:2;x:observer\n#server.2=b\n#version=5\n#weight.1=0", "1", 0],
  ["server.1=a\nserver.12=b\ngroup.1=1:12\n weight.12 = 0 \nweight.1=01", "1", 0],
  ["server.1=a\nserver.2=b\ngroup.1=1\ngroup.2=2\nweight.1=3\n version=1a \n", "1*3 | 2", 26],
  ["server.1=a\nversion=1z", "1", 0],
])("%j has the voters '%s' in version %i", (text, key, version) => {
  expect(parseMembership(text)).toMatchObject({ key, version });
});

const five = "12345".replaceAll(/\d/g, "server.$&=a\n");

test.each([
  ["", [1, 2, 3], [4, 5, 6]],
  ["group.1=1:2:3:4:5\nweight.1=5", [1], [2, 3, 4, 5]],
  ["group.1=1:2:3\ngroup.2=4\ngroup.3=5", [4, 5], [1, 2, 3]],
  // A group without weight does not count.
  ["group.1=1:2:3\ngroup.2=4:5\nweight.4=0\nweight.5=0", [1, 2], [3, 4, 5]],
])("with %j, %j is a quorum and %j is none", (lines, quorum, others) => {
  const { groups } = parseMembership(five + lines)!;
  expect([containsQuorum(groups, quorum), containsQuorum(groups, others)]).toEqual([true, false]);
});

test("zoo.cfg wins over a flag, and cannot set jute.maxbuffer", () => {
  const text =
    'JVMFLAGS="-Dzookeeper.digest.enabled=true -Djute.maxbuffer=0x10" # -Dzookeeper.snapshot.trust.empty=true';
  const flags = [{ name: "java.env", text }];
  const { loading } = serverConfigOf({ zooCfg: "digest.enabled=false\njute.maxbuffer=5", flags });
  expect(loading).toEqual({ hasDigests: false, maxBufferBytes: 16 });
});
