import { expect, test } from "vitest";
import { startupDefect } from "./catalogue.ts";

test("recognises a defect by the server's log, and nothing else", () => {
  const words =
    "2026-11-28 13:45:57,395 [main] ERROR org.apache.zookeeper.server.ZKDatabase - Committed proposal cached out of order: 0x1000005c3 is not the next proposal of 0x1000005c1 | Exiting JVM with code 1";
  expect(startupDefect(words)?.issue).toBe("ZOOKEEPER-4882");
  const snapshot = "java.io.IOException: No snapshot found, but there are log entries. Something is broken!";
  expect(startupDefect(snapshot)?.issue).toBe("ZOOKEEPER-2310");
  const epoch =
    "Caused by: java.io.IOException: The current epoch, 1, is older than the last zxid, 8589934807";
  expect(startupDefect(epoch)?.issue).toBe("ZOOKEEPER-1653");
  const epochs = "java.io.IOException: The accepted epoch, 1 is less than the current epoch, 2";
  expect(startupDefect(epochs)?.issue).toBe("ZOOKEEPER-2307");
  expect(startupDefect("java.io.IOException: CRC check failed")).toBeUndefined();
  expect(startupDefect("")).toBeUndefined();
});
