import { expect, test } from "vitest";
import { type ConfigFiles, serverConfigOf } from "../server-config.ts";

/* drawn-starts.release.test.ts in harness/commands/diagnose compares these rules with real servers. */

const basics = "dataDir=/data\nclientPort=2181\ninitLimit=10\nsyncLimit=5\n";
const members = [1, 2, 3].map((id) => `server.${id}=zk${id}:2888:3888\n`).join("");
const netty = "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory";

/** For the server 1. */
function answersFor(files: ConfigFiles, releases = ["3.4.14", "3.5.10", "3.6.4", "3.9.6", "3.10.0"]): string {
  const letters = { refused: "R", suspect: "?", external: "x", none: "." };
  const { problemOn } = serverConfigOf(files);
  return releases.map((release) => letters[problemOn(release, 1)?.kind ?? "none"]).join("");
}

// The letters stand for 3.4, 3.5, 3.6, 3.9 and 3.10: R is refused, ? is suspect, x is external.
test.for([
  [".....", "tickTime : +02000 \t"],
  [".....", "snapCount=many\nunknown=1\nsnapshot.compression.method=zip\npeerType=Observer"],
  ["RRRRR", "syncLimit=5 # ticks"],
  ["RRRRR", "syncLimit=5\u00A0"],
  ["RRRRR", "initLimit=0"],
  ["RRRRR", "maxClientCnxns=2147483648"],
  ["RRRRR", "clientPort=65536"],
  ["RRRRR", "clientPortAddress=zk1:2181"],
  ["RRRR.", "autopurge.purgeInterval=12h"],
  [".RRRR", "standaloneEnabled=no"],
  ["...RR", "syncEnabled=yes"],
  ["..RRR", "electionAlg=0"],
  ["R....", "minSessionTimeout=4000"],
  [".RRRR", "maxSessionTimeout=4000"],
  ["RRRRR", "cnxTimeout=5s"],
  ["RRRRR", "serverCnxnFactory=NettyServerCnxnFactory"],
  ["?????", "serverCnxnFactory=com.example.Factory"],
  ["..???", "snapSizeLimitInKb=0"],
  [".....", "snapSizeLimitInKb=-1"],
  ["?????", "dataLogDir=/log # fast disk"],
  ["RRRRR", String.raw`dataLogDir=C:\users`],
  [".???.", "secureClientPort=2281"],
  [".....", `secureClientPort=2281\n${netty}`],
  [".????", `secureClientPort=2181\n${netty}`],
  [".RRRR", "secureClientPortAddress=zk1"],
  ["RRRRR", "quorum.auth.learnerRequireSasl=true"],
  ["?????", "quorum.auth.enableSasl=true"],
  ["...??", "enforce.auth.enabled=true"],
  [".....", "enforce.auth.enabled=true\nenforce.auth.schemes=digest, ip"],
  [".....", "server.2=[2001:db8::2]:2888:3888:Participant"],
  ["RRRRR", "server.2=2001:db8::2:2888:3888"],
  ["RRRRR", "server.2=zk2:2888"],
  ["RRRRR", "server.2=zk2:2888:3888:2181"],
  ["RRRRR", "server.two=zk2:2888:3888"],
  [".RRRR", "server.2=zk2:2888:3888 "],
  [".R...", "server.2=zk2:2888:3888:participant "],
  [".RRRR", "server.2=zk2:2888:2888"],
  ["?????", "server.2=${HOST}:2888:3888"],
  ["RRRRR", "server.2=zk2:2888:3888:observer\nserver.3=zk3:2888:3888:observer"],
  ["R....", "server.1=zk1:2888:3888;zk1:2181\nserver.2=zk2:2888:3888;2182"],
  ["RRRRR", "server.1=zk1:2888:3888;2182"],
  ["RRRRR", "server.1=zk1:2888:3888;2181\nclientPortAddress=zk1"],
  ["Rxxxx", "server.1=zk1:2888:3888;10.0.0.1:2181\nclientPortAddress=zk1"],
  ["RRRR.", "server.1=zk1:2888:3888;2181;2281"],
  ["?????", "server.1=zk1:2888:2181"],
  ["RR???", "server.1=zk1:2888:3888|other:2888:3888\nmultiAddress.enabled=true"],
  [".....", "group.1=1:2\ngroup.2=3\nweight.1=0"],
  [".RRRR", "weight.1=2"],
  ["RRRRR", "group.1=1:2"],
  ["RRRRR", "group.1=1:2:3:4"],
  ["RRRRR", "group.1=1:2:3\ngroup.2=3"],
  ["RRRRR", "groupId=kafka"],
  ["?RRRR", "dynamicConfigFile=/conf/members"],
] as const)("%s for an ensemble with %j", ([expected, lines]) => {
  expect(answersFor({ zooCfg: `${basics}${members}${lines}\n` })).toBe(expected);
});

test.for([
  [".....", "dataDir=/data\nclientPort=2181\nserver.1=zk1:2888:3888\ncnxTimeout=5s"],
  [".....", `${basics}${members}`.replaceAll("\n", "\r\n")],
  [".....", `\uFEFF# ours\n${basics}`],
  ["RRRRR", `\uFEFF${basics}`],
  ["R....", "dataDir=/data"],
  ["RRRRR", "datadir=/data\nclientPort=2181"],
  ["RRRRR", `dataDir=/data\nclientPort=2181\nsyncLimit=5\n${members}`],
  [".RRRR", `${basics}standaloneEnabled=false`],
  ["?????", members],
] as const)("%s for the whole file %j", ([expected, zooCfg]) => {
  expect(answersFor({ zooCfg })).toBe(expected);
});

test.for([
  [".", members],
  ["?", undefined],
  ["R", `${members}version=100000000`],
  ["R", `${members}tickTime=2000`],
  ["R", `\uFEFF# members\n${members}`],
  ["R", members.replace("3888", "3888;2182")],
] as const)("%s for the dynamic file %j", ([expected, text]) => {
  const dynamic = text === undefined ? undefined : { name: "members", text };
  expect(answersFor({ zooCfg: `${basics}dynamicConfigFile=/conf/members`, dynamic }, ["3.9.6"])).toBe(
    expected,
  );
});

test.for([
  [
    ".",
    'JVMFLAGS="-Xms1g -Xmx1G --add-opens java.base/java.lang=ALL-UNNAMED -Xlog:gc:$LOGS/$(date).log"',
    "",
  ],
  ["R", 'JVMFLAGS="-Dzookeeper.cnxTimeout=5s"', ""],
  [".", 'JVMFLAGS="-Dzookeeper.cnxTimeout=5s"', "cnxTimeout=5000"],
  ["?", 'JVMFLAGS="-Dzookeeper.cnxTimeout=$TIMEOUT"', ""],
  ["?", '[ -d /big ] && JVMFLAGS="-Djute.maxbuffer=9999999"', ""],
  ["x", ". /etc/default/zookeeper", ""],
  ["R", 'JVMFLAGS="Dzookeeper.skipACL=yes"', ""],
  ["R", 'JVMFLAGS="-Xmx1g"\r\n', ""],
  ["x", 'JVMFLAGS="-Dzookeeper.cnxTimeout=5s', ""],
  ["R", "JVMFLAGS=-dzookeeper.skipACL=yes", ""],
  ["?", "JVMFLAGS=-Xms2g", ""],
  [".", 'JVMFLAGS="-server -Xms2g -Xmx${HEAP}"', ""],
  ["R", "ZK_SERVER_HEAP=2g", ""],
  ["R", "ZK_SERVER_HEAP=512\nJVMFLAGS=-Xms1g", ""],
  ["R", "JVMFLAGS=-Xmx1g", "secureClientPort=2281"],
  [".", `JVMFLAGS=-Dzookeeper.${netty}`, "secureClientPort=2281"],
  [".", "JVMFLAGS=-Dzookeeper.multiAddress.enabled=true", "server.1=zk1:2888:3888|other:2888:3888"],
  ["x", "JVMFLAGS=-Djava.security.auth.login.config=$CONF/jaas.conf", "quorum.auth.enableSasl=true"],
] as const)("%s for the java.env %j with %j", ([expected, text, lines]) => {
  const files = { zooCfg: `${basics}${members}${lines}`, flags: [{ name: "java.env", text }] };
  expect(answersFor(files, ["3.9.6"])).toBe(expected);
});

test("a wrong dynamic file without its zoo.cfg is only suspect", () => {
  expect(answersFor({ dynamic: { name: "members", text: `${members}version=1` } })).toBe(".????");
});

test("a problem names the file, the setting and its value, and the remedy fits the mistake", () => {
  expect(serverConfigOf({ zooCfg: `${basics}syncLimit=5 # ticks` }).problemOn("3.9.6")).toMatchObject({
    file: "zoo.cfg",
    reason: expect.stringContaining('syncLimit is "5 # ticks"'),
    remedy: expect.stringContaining("comment"),
  });
});
