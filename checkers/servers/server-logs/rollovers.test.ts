import { expect, test } from "vitest";
import { read } from "./testing/entries.ts";

const nearEnd = 0xfffffe11;
const rollover = [
  "!Severe unrecoverable error, from thread : ProcessThread(sid:2 cport:-1):",
  "org.apache.zookeeper.server.RequestProcessor$RequestProcessorException: zxid lower 32 bits have rolled over, forcing re-election",
  "\tat org.apache.zookeeper.server.quorum.ProposalRequestProcessor.processRequest(X.java:87)",
].join("\n");

test.each<[what: string, firstCounter: number, before: string[], isRight: boolean]>([
  ["with a first counter near the end", nearEnd, [], true],
  ["after a log file near the end", 1, ["Creating new log file: log.3ffff0000"], true],
  ["early in an epoch", 1, ["Creating new log file: log.300000001"], false],
  ["at the overflow of a signed int", 2 ** 31 - 5, ["Creating new log file: log.37ffffffb"], false],
  ["early in the next term", 1, ["Creating new log file: log.3ffff0000", "LEADING"], false],
])("a rollover %s", async (_, firstCounter, before, isRight) => {
  const { complaints, ordinary } = await read([...before, rollover], { firstCounter });
  expect(ordinary.get("rollovers")).toBe(isRight ? 1 : undefined);
  expect(complaints.map(({ kind }) => kind)).toEqual(isRight ? [] : ["unknown-error"]);
});

test.each([
  ["each ends an epoch at its last zxid", (at: number) => `${(at + 1).toString(16)}fffffffe`, []],
  ["all follow one rollover", () => "1fffffffe", ["repeated-error"]],
  ["each ends an epoch early", (at: number) => `${(at + 1).toString(16)}00000007`, ["repeated-error"]],
])("forty elections without a fault, if %s", async (_, zxidAt, kinds) => {
  const lost = "x\njava.io.EOFException\n\tat org.apache.zookeeper.X.run(X.java:1)";
  const entries = Array.from({ length: 40 }, (_, at) => [
    `New election. My id = 1, proposed zxid=0x${zxidAt(at)}`,
    lost,
    lost,
    lost,
  ]).flat();
  const { complaints } = await read(entries, { isQuiet: () => true });
  expect(complaints.map(({ kind }) => kind)).toEqual(kinds);
});
