import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { dockerForTests } from "../../testing/index.ts";
import { createDockerCluster } from "../docker-cluster.ts";
import { parseBlockingCalls } from "./records.ts";
import { blockingCallsFile } from "./rules.ts";

const docker = await dockerForTests();

describe.skipIf(docker.reason !== undefined)(docker.title("a server records its blocking calls"), () => {
  test("with their threads, monitors and frames", async () => {
    const folder = mkdtempSync(join(tmpdir(), "zabcheck-calls-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const cluster = await createDockerCluster({ release: "3.9.5", servers: 1, blockingCalls: true });
    try {
      await cluster.start();
      // The new session is a transaction.
      await cluster.connect({ server: "s1", sessionTimeoutMs: 60_000, requestTimeoutMs: 30_000 });
      await cluster.collect(folder);
    } finally {
      await cluster.stop();
    }
    const calls = parseBlockingCalls(readFileSync(join(folder, "s1/logs", blockingCallsFile), "utf8"));
    const sync = calls.find(({ kind }) => kind === "fsync");
    expect(sync).toMatchObject({ thread: "SyncThread", monitors: ["FileTxnLog"] });
    expect(sync!.frames[0]).toMatchObject({ method: "FileTxnLog.commit", callee: "force" });
  });
});
