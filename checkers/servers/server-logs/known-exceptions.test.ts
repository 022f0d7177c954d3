import { expect, test } from "vitest";
import { attribute } from "../attribution/index.ts";
import { analyzeServerLogs } from "./check.ts";
import type { ServerLogOptions } from "./read-server-log.ts";
import { read, thrown } from "./testing/entries.ts";

const nullAt = (frame: string): string => thrown("lang.NullPointerException", `server.${frame}`);
const started = (release: string): string => `Server environment:zookeeper.version=${release}-1, built on x`;
const idle = (seconds: number): readonly string[] => Array.from({ length: seconds }, () => "x");
const term = ["LOOKING", "Peer state changed: following - broadcast"];

const probe = nullAt("ZooKeeperServer.removeCnxn");
const connection = nullAt("NettyServerCnxnFactory$CnxnChannelHandler.channelActive");
const gauge = nullAt("quorum.LeaderZooKeeperServer.lambda$registerMetrics$5");
const request = nullAt("quorum.FollowerRequestProcessor.run");
const noLeader = nullAt("quorum.Follower.followLeader");

const run: Partial<ServerLogOptions> = { isQuiet: () => true, explains: () => false };
const reconfigured: Partial<ServerLogOptions> = { ...run, explains: (cause) => cause === "reconfiguration" };
const production: Partial<ServerLogOptions> = { explains: () => false };

/** The outcome, and then the cause or what was tolerated. Further logs are those of other servers. */
async function outcomeOf(
  options: Partial<ServerLogOptions>,
  ...entries: readonly (readonly string[])[]
): Promise<string> {
  const logs = await Array.fromAsync(entries, (each, at) => read(each, { ...options, server: `s${at + 1}` }));
  const checked = analyzeServerLogs(logs, { hasOnlySignatures: options === production });
  const { verdict, causedBy, tolerated = {} } = attribute([checked], { logs })[0]!;
  const names = Object.entries(tolerated).map(([name, count]) => `${name} (${count})`);
  return [verdict, ...(causedBy === undefined ? names : [causedBy])].join(": ");
}

// The tolerance "exceptions of DEFECT".
test.for<readonly [string, Partial<ServerLogOptions>, string, ...string[]]>([
  ["a run counts it under its record's name", run, "holds: exceptions of ZOOKEEPER-5051 (2)", probe, probe],
  ["in production, it is a known defect", production, "known-defect: ZOOKEEPER-5051", probe],
  ["in production, a harmless one", production, "holds: exceptions of request-after-term (1)", request],
  ["a release with the defect", run, "holds: exceptions of ZOOKEEPER-4360 (1)", started("3.7.0"), gauge],
  ["a release with the fix", run, "unknown", started("3.7.1"), gauge],
  ["a release with the fix, in production", production, "unknown", started("3.7.1"), gauge],
  ["before the fix of 3988", production, "known-defect: ZOOKEEPER-3988", started("3.6.3"), connection],
  ["after it", production, "holds: exceptions of connection-count (1)", started("3.6.4"), connection],
  ["without a release, the harmful record", production, "known-defect: ZOOKEEPER-3988", connection],
  [
    "60 s into a term",
    run,
    "holds: exceptions of request-after-term (1)",
    ...term,
    ...idle(59),
    request,
    ...idle(61),
  ],
  [
    "60 s before its end",
    run,
    "holds: exceptions of request-after-term (1)",
    ...term,
    ...idle(60),
    request,
    ...idle(60),
    ...term,
  ],
  ["61 s from both ends of a term", run, "unknown", ...term, ...idle(60), request, ...idle(61), ...term],
  ["after a reconfiguration", reconfigured, "holds: exceptions of ZOOKEEPER-3010 (1)", noLeader],
  ["in a run without one", run, "unknown", noLeader],
  ["in production, where none is known", production, "holds: exceptions of ZOOKEEPER-3010 (1)", noLeader],
])("%s", async ([, options, expected, ...entries]) => {
  expect(await outcomeOf(options, entries)).toBe(expected);
});

test("a log without a start has the release of the other logs", async () => {
  expect(await outcomeOf(production, [connection], [started("3.9.6")])).toBe(
    "holds: exceptions of connection-count (1)",
  );
});

test("a known exception has the limit of routine errors", async () => {
  const repeated = (count: number): Promise<string> =>
    outcomeOf(reconfigured, Array<string>(count).fill(noLeader));
  expect(await repeated(30)).toMatch(/^holds/);
  expect(await repeated(31)).toMatch(/^unknown/);
});
