import { expect, test } from "vitest";
import { LogEntries, type LogEntry } from "./log-entries.ts";

test("a stack trace goes on after lines that another thread has printed into it", () => {
  const found: LogEntry[] = [];
  const entries = new LogEntries((entry) => found.push(entry));
  const lines = [
    "2026-12-29 10:14:15,858 [main] WARN org.apache.zookeeper.server.persistence.FileSnap - invalid snapshot",
    "java.io.FileNotFoundException: /data/snapshot.1",
    "\tat java.base/java.io.RandomAccessFile.open0(Native Method)",
    "Removing file: one",
    "Removing file: another",
    "\tat org.apache.zookeeper.server.persistence.SnapStream.isValidSnapshot(SnapStream.java:208)",
    "Caused by: a.Error",
  ];
  for (const line of lines) entries.write(line);
  entries.end();
  expect(found).toMatchObject([
    { line: 1, exceptions: [{ frames: ["SnapStream.isValidSnapshot"], causes: ["a.Error"] }] },
    { line: 4, message: "Removing file: one", exceptions: [] },
    { line: 5, exceptions: [] },
  ]);
});
