import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { sized } from "../../model/testing/index.ts";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { isServerDefect } from "../../model/index.ts";
import { main } from "../main.ts";
import { catchPrinted, stderr, stdout } from "../testing/printed.ts";
import { reproductions } from "./reproductions.ts";

const docker = await dockerForTests();
catchPrinted();
const results = mkdtempSync(join(tmpdir(), "zabcheck-reproduce-"));
afterAll(() => rmSync(results, { recursive: true, force: true }));

describe.skipIf(docker.reason !== undefined)(docker.title("client libraries and other systems"), () => {
  const all = reproductions.filter(({ defect }) => !isServerDefect(defect)).map(({ name }) => name);
  test.each(
    sized(
      ["CURATOR-696", "etcd3-election", "kazoo-lock", "etcd-stale-reads", "redis-lock", "consul-stale-reads"],
      all,
    ),
  )("%s shows on one side only", async (name) => {
    expect(await main(["reproduce", name, "--results", results]), stdout + stderr).toBe(0);
  });
});
