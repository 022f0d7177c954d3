import { expect, test } from "vitest";
import { disk, record, zxidOf } from "../transaction-logs/testing/server-disks.ts";
import { type Scene, causeOfLast, found, logs } from "./testing/scene.ts";

const end = { kind: "damaged", offset: 99, reason: "a wrong checksum" } as const;
const records = [record(zxidOf(1, 1))];
const padded = disk("s1", records, { end: { ...end, isPadded: true } });
const file = padded.logs[0]!.path;
const damagedLog = found("damaged-log", "s1", { file });

const badChecksum = "Unable to load database on disk\njava.io.IOException: CRC check failed";
const otherFailure = "Unable to load database on disk\njava.io.IOException: Found something in currentEpoch";
const loop = { 10: badChecksum, 11: logs.looks, 12: badChecksum };

test.for<readonly [what: string, cause: string, server: string, scene: Scene]>([
  ["it fails to load in every election", "padded-log", "s1", { s1: loop }],
  ["it never read the log", "new", "s1", {}],
  ["it failed once", "new", "s1", { s1: { 10: badChecksum } }],
  ["it fails for another reason", "new", "s1", { s1: { 10: otherFailure, 12: otherFailure } }],
  ["it has voted since", "new", "s1", { s1: { ...loop, 20: logs.votes("1:1") } }],
  ["the padding is on another server", "new", "s2", { s1: loop, s2: loop }],
  ["the damage is no padding", "new", "s1", { s1: loop, disks: [disk("s1", records, { end })] }],
])("a server does not serve, and %s: %s", async ([, cause, server, scene]) => {
  const notServing = found("not-serving", server, { at: 30 });
  expect(await causeOfLast({ disks: [padded], ...scene }, damagedLog, notServing)).toBe(cause);
});

test.for([
  ["its own digest", "padded-log", found("digest-unexplained", "s1", { zxids: "1:9" })],
  ["a follower's digest", "new", found("digest-unexplained", "s2", { zxids: "1:9" })],
  [
    "a comparison with its log",
    "padded-log",
    found("uncommitted-kept", "s2", { zxids: "1:3", witnesses: ["s1"] }),
  ],
] as const)("a server leads with a padded log; %s: %s", async ([, cause, finding]) => {
  const lost = found("records-behind-end", "s1", { file, zxids: "1:2-1:8" });
  expect(await causeOfLast({ disks: [padded], s1: { 5: logs.leads } }, lost, finding)).toBe(cause);
});
