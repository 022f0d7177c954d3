import { expect, test } from "vitest";
import { outcomeOf } from "../../verdicts/verdict.ts";
import type { Diagnosis } from "./index.ts";
import { diagnosed } from "./testing/diagnosed.ts";

const at = (frame: string): string => `\n\tat ${frame}(X.java:1)`;
const inServer = at("org.apache.zookeeper.server.DataTree.getData");
const nullPointer = "java.lang.NullPointerException";

/** A server that serves logs each of these once. */
function afterExceptions(...exceptions: readonly string[]): Promise<Diagnosis> {
  const term = ["LOOKING", "Peer state changed: following - broadcast"];
  const lines = [...term, ...exceptions.map((each) => `WARN x\n${each}`)];
  return diagnosed([{ log: Object.fromEntries(lines.entries()) }]);
}

test.for([
  nullPointer + inServer,
  `${nullPointer}: Cannot read field "stat" because "node" is null${inServer}`,
  `java.lang.ClassCastException: class A cannot be cast to class B${inServer}`,
  `java.lang.ArithmeticException: / by zero${inServer}`,
  `java.lang.ArrayIndexOutOfBoundsException: Index 1 out of bounds for length 1${inServer}`,
  `java.util.ConcurrentModificationException${at("java.util.HashMap$KeyIterator.next")}${inServer}`,
  `java.lang.RuntimeException: x${inServer}\nCaused by: ${nullPointer}`,
  `java.net.SocketException: x${inServer}\nCaused by: java.lang.ArithmeticException`,
  // The JVM leaves out the stack of a frequent exception.
  nullPointer,
])("one programming error of the server is unknown, and is quoted: %j", async (exception) => {
  const { checks } = await afterExceptions(exception);
  expect(outcomeOf(checks)).toBe("unknown");
  expect(checks.find(({ name }) => name === "server-logs")?.detail).toContain(exception.split("\n")[0]);
});

test.for([
  ["another exception", `java.lang.IllegalArgumentException: x${inServer}`],
  ["one of the application around the server", nullPointer + at("org.apache.solr.core.SolrCore.execute")],
  ["one of a client's watcher", nullPointer + at("org.apache.zookeeper.ClientCnxn$EventThread.run")],
])("%s is only observed", async ([, exception]) => {
  const { checks, observed } = await afterExceptions(exception!);
  expect([outcomeOf(checks), observed.length]).toEqual(["holds", 1]);
});

test("many other errors do not hide a programming error", async () => {
  const others = Array.from({ length: 101 }, (_, count) => `java.lang.Exception: x${"y".repeat(count)}`);
  expect(outcomeOf((await afterExceptions(...others)).checks)).toBe("holds");
  expect(outcomeOf((await afterExceptions(...others, nullPointer + inServer)).checks)).toBe("unknown");
});
