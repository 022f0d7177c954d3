import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readServerLog } from "./read-server-log.ts";

test("a line separator in a znode's path does not end the line", async () => {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-log-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, "server.log");
  const head = "2027-01-03 05:53:18,000 [myid:1] - ERROR [main:DataTree@1] - ";
  writeFileSync(path, `${head}Something new about /é\u2028日 has failed\n`);
  expect(JSON.stringify(await readServerLog(path, { server: "s1" }))).toContain("/é\\\\u2028日 has failed");
});
