import { expect, test } from "vitest";
import { knownRefusal } from "./catalogue.ts";

test("recognises a refusal to start by the server's log, and nothing else", () => {
  const words =
    "2026-11-28 13:45:57,395 [main] ERROR org.apache.zookeeper.server.ZKDatabase - Committed proposal cached out of order: 0x1000005c3 is not the next proposal of 0x1000005c1 | Exiting JVM with code 1";
  expect(knownRefusal(words)?.kind).toBe("refuses-hole");
  const snapshot = "java.io.IOException: No snapshot found, but there are log entries. Something is broken!";
  expect(knownRefusal(snapshot)?.kind).toBe("refuses-without-snapshot");
  const epoch =
    "Caused by: java.io.IOException: The current epoch, 1, is older than the last zxid, 8589934807";
  expect(knownRefusal(epoch)?.kind).toBe("refuses-current-epoch");
  const epochs = "java.io.IOException: The accepted epoch, 1 is less than the current epoch, 2";
  expect(knownRefusal(epochs)?.kind).toBe("refuses-accepted-epoch");
  expect(knownRefusal("java.io.IOException: CRC check failed")).toBeUndefined();
  expect(knownRefusal("")).toBeUndefined();
});
