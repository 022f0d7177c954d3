import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { type Diagnosis, diagnose, outcomeOf } from "../../../checkers/index.ts";
import { makeProgress } from "../../io/terminal/progress.ts";
import { type GivenFiles, gather } from "./given-files.ts";

const scratch = mkdtempSync(join(tmpdir(), "zabcheck-excerpts-"));
afterAll(() => rmSync(scratch, { recursive: true }));

async function filesOf(...names: readonly string[]): Promise<GivenFiles> {
  const paths = names.map((name) => join(import.meta.dirname, "testing/excerpts", `${name}.txt`));
  return gather(paths, { scratch, progress: await makeProgress({ quiet: true }) });
}

function firstFindingOf({ checks }: Diagnosis): unknown {
  const [first] = checks.flatMap(({ findings = [] }) => findings);
  return first?.details?.["case"] ?? first?.kind;
}

test.for<readonly [string, string, string?]>([
  ["heap-3.10.0", "violated", "server-down"],
  ["metaspace-3.10.0", "violated", "server-down"],
  ["client-port-3.10.0", "violated", "server-down"],
  ["missing-jar-3.10.0", "violated", "server-down"],
  ["small-heap-3.10.0", "violated", "server-down"],
  ["file-size-3.4.10", "violated", "server-down"],
  ["descriptors-3.10.0", "unknown", "refuses-clients"],
  ["descriptors-3.4.10", "unknown", "refuses-clients"],
  ["key-store-3.10.0", "unknown", "refuses-clients"],
  ["idle-3.10.0", "holds"],
  ["idle-3.4.10", "holds"],
  ["probes-3.10.0", "holds"],
])("the log %s is %s", async ([name, outcome, finding]) => {
  const diagnosis = diagnose((await filesOf(name)).servers);
  expect([outcomeOf(diagnosis.checks), firstFindingOf(diagnosis)]).toEqual([outcome, finding]);
});

test("a client's log is no server, and alone it is refused", async () => {
  const { servers, clients, unread } = await filesOf("idle-3.10.0", "client-3.10.0");
  expect([servers.length, clients.length]).toEqual([1, 1]);
  expect(unread).toMatchObject([{ couldMatter: false }]);
  await expect(filesOf("client-3.10.0")).rejects.toThrow("the log of a client");
});
