import { expect, test } from "vitest";
import { readServerLines } from "./read-server-log.ts";

const entry = (exception: string): readonly string[] => [
  "2027-01-03 05:53:18,000 [myid:1] - WARN  [main:DataTree@1] - Unexpected exception",
  exception,
  "\tat org.apache.zookeeper.server.DataTree.run(DataTree.java:1)",
];

test("exceptions count by class, even routine ones, unless the user declares them harmless", async () => {
  const lines = [
    "java.lang.NullPointerException",
    "java.lang.NullPointerException: it is null",
    "java.net.ConnectException: Connection refused",
    "java.lang.IllegalStateException: expected",
  ].flatMap(entry);
  const patterns = [{ pattern: /IllegalStateException/, verdict: "holds" } as const];
  const { exceptions } = (await readServerLines(lines, { server: "s1", patterns }))!;
  expect(Object.fromEntries(exceptions!)).toEqual({ NullPointerException: 2, ConnectException: 1 });
});
