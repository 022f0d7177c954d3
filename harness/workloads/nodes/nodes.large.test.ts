import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { connectEngine, imageOfRelease } from "../../../clusters/index.ts";
import { dockerForTests } from "../../../clusters/testing/index.ts";
import { defaultRelease } from "../../../model/index.ts";
import { run } from "../../run/library.ts";

const docker = await dockerForTests();

/** Counts its starts in a file, opens a session of 4 s, and pings. It ends cleanly only if SIGTERM reaches it. */
const client = String.raw`echo start >>/tmp/starts; bash -c '
  trap "echo goodbye; exit 0" TERM
  exec 3<>/dev/tcp/127.0.0.1/$(echo $ZABCHECK_SERVERS | sed "s/.*://")
  zeros() { head -c $1 /dev/zero; }
  { printf "\0\0\0\55"; zeros 14; printf "\17\240"; zeros 11; printf "\20"; zeros 17; sleep 0.5; } >&3
  while printf "\0\0\0\16\0\0\0\1\0\0\0\3\0\0\0\1/\0" >&3; do sleep 0.3; done'`;

test.skipIf(docker.reason !== undefined)(
  docker.title("nodes in containers find each other, keep their files, and leave nothing behind"),
  async () => {
    const results = mkdtempSync(join(tmpdir(), "zabcheck-node-images-"));
    onTestFinished(() => rmSync(results, { recursive: true }));
    const engine = await connectEngine();
    const image = await imageOfRelease(engine, defaultRelease, () => {});
    const { checks, directory } = await run({
      workload: "app",
      nodes: { a: client, b: client },
      nodeImages: { a: image, b: image },
      verify: "getent hosts b && grep -c start /tmp/starts",
      schedule: [
        "freeze node b",
        "wait 300ms",
        "resume node b",
        "kill node a",
        "resume node a",
        "wait 1s",
        "end",
      ],
      results,
    });
    expect(checks.filter(({ verdict }) => verdict !== "holds")).toEqual([]);
    expect(checks.find(({ name }) => name === "verify")!.detail).toMatch(/: 2$/);
    expect(readFileSync(join(directory, "b.log"), "utf8")).toContain("goodbye");
    const filters = { label: [`zabcheck.pid=${process.pid}`] };
    expect(await engine.listContainers({ all: true, filters })).toEqual([]);
    expect(await engine.listNetworks({ filters })).toEqual([]);
  },
);
