import { spawnSync } from "node:child_process";
import { onTestFinished, test, vi } from "vitest";
import { connectEngine, findImage } from "../../../clusters/index.ts";
import { dockerForTests } from "../../../clusters/testing/index.ts";
import { follow } from "./sessions.ts";

const docker = await dockerForTests();

test("the guide to locks finds the mistake that it describes", () => follow("docs/guides/lock.md", "large"));

test("the guide to ensembles records an application over TLS", () =>
  follow("docs/guides/ensemble.md", "large"));

const needs = "(docker-compose version || docker compose version) && python3 -c 'import psycopg2'";

test.skipIf(docker.reason !== undefined || spawnSync("sh", ["-c", needs]).status !== 0)(
  docker.title("the guide to systems finds a lost row (needs Compose and psycopg2)"),
  async () => {
    // Without a registry, the example is built on zabcheck's stand-in for Debian.
    const standIn = "zabcheck/debian:bookworm";
    if ((await findImage(await connectEngine(), standIn)) !== undefined) vi.stubEnv("BASE", standIn);
    onTestFinished(() => void vi.unstubAllEnvs());
    await follow("docs/guides/system.md", "large");
  },
);

test.skipIf(docker.reason !== undefined)(docker.title("the guide to nightly runs runs on real servers"), () =>
  follow("docs/guides/nightly.md", "large"),
);

test.skipIf(docker.reason !== undefined)(docker.title("the guide to elections runs on real servers"), () =>
  follow("docs/guides/election.md", "large"),
);
