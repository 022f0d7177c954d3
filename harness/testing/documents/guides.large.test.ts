import { spawnSync } from "node:child_process";
import { test } from "vitest";
import { dockerForTests } from "../../../clusters/testing/index.ts";
import { follow } from "./sessions.ts";

const docker = await dockerForTests();

test("the guide to locks finds the mistake that it describes", () => follow("docs/guides/lock.md", "large"));

test("the guide to ensembles records an application over TLS", () =>
  follow("docs/guides/ensemble.md", "large"));

// PostgreSQL refuses to run as root.
const hasPatroni = process.getuid?.() !== 0 && spawnSync("patroni", ["--version"]).status === 0;

test.skipIf(!hasPatroni)(
  "the guide to systems finds two primaries (needs Patroni, and an ordinary user)",
  () => follow("docs/guides/system.md", "large"),
);

test.skipIf(docker.reason !== undefined)(docker.title("the guide to nightly runs runs on real servers"), () =>
  follow("docs/guides/nightly.md", "large"),
);

test.skipIf(docker.reason !== undefined)(docker.title("the guide to elections runs on real servers"), () =>
  follow("docs/guides/election.md", "large"),
);
