import { expect, test } from "vitest";
import { diagnosed, dies, fails, role } from "../../../servers/diagnosis/testing/index.ts";
import { s1 } from "../../../servers/transaction-logs/testing/rows.ts";

test("the summary has the number of transactions, or the error with which a server ended", async () => {
  const sound = { disk: s1([11, 12, 13, 14, 15, 16, 17]) };
  expect((await diagnosed([sound, sound])).summary).toMatch(/\b7\b/);
  expect((await diagnosed([{ disk: s1([11, 19]) }])).summary).toMatch(/\b7\b/);
  const { summary } = await diagnosed([
    fails("Odd\n\tat org.apache.zookeeper.Peer.load(P:1)\n\tat org.apache.zookeeper.Peer.run(P:1)"),
  ]);
  expect(summary).toMatch(/^s1 .*Odd\.$/);
});

test("the timeline tells a failure from a stop, and counts a repeated error", async () => {
  const textOf = async (...lines: readonly string[]): Promise<string | undefined> =>
    (await diagnosed([{ log: Object.fromEntries(lines.entries()) }])).timeline.at(-1)?.text;
  const error = "x\njava.lang.Error";
  expect(await textOf(dies)).toMatch(/error/);
  expect(await textOf("Exiting normally")).toMatch(/stop/);
  expect(await textOf(error)).toMatch(/^\D+java.lang.Error$/);
  expect(await textOf(error, error)).toMatch(/\b2\b/);
  expect(await textOf("LOOKING")).toBe("looks for a leader");
});

test("the summary counts missing transactions only if there are some", async () => {
  expect((await diagnosed([{ disk: s1([11, 13]) }])).summary).toMatch(/^1 transaction /);
  expect((await diagnosed([{ disk: s1([11, 14]) }])).summary).toMatch(/^2 transactions /);
  expect((await diagnosed([role("leader")])).summary).not.toMatch(/\d/);
});
