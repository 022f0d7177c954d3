import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { connectEngine, imageOfRelease, prepareProgramImages } from "../../../clusters/index.ts";
import { dockerForTests } from "../../../clusters/testing/index.ts";
import { defaultRelease } from "../../../model/index.ts";
import { pageTests } from "../../../results/page/testing/index.ts";
import { run } from "../../run/library.ts";

const docker = await dockerForTests();
const { opened } = pageTests();

/** Counts its starts in a file, opens a session of 4 s, and pings. It ends cleanly only if SIGTERM reaches it. */
const client = String.raw`echo start >>/tmp/starts; bash -c '
  trap "echo goodbye; exit 0" TERM
  exec 3<>/dev/tcp/127.0.0.1/$(echo $ZABCHECK_SERVERS | sed "s/.*://")
  zeros() { head -c $1 /dev/zero; }
  { printf "\0\0\0\55"; zeros 14; printf "\17\240"; zeros 11; printf "\20"; zeros 17; sleep 0.5; } >&3
  while printf "\0\0\0\16\0\0\0\1\0\0\0\3\0\0\0\1/\0" >&3; do sleep 0.3; done'`;

test.skipIf(docker.reason !== undefined)(
  docker.title("nodes in containers find each other, keep and share their files, and leave nothing behind"),
  async () => {
    const results = mkdtempSync(join(tmpdir(), "zabcheck-node-images-"));
    onTestFinished(() => rmSync(results, { recursive: true }));
    const engine = await connectEngine();
    const image = await imageOfRelease(engine, defaultRelease, () => {});
    const { checks, directory } = await run({
      workload: "app",
      nodes: { a: client, b: client },
      nodeImages: { a: image, b: image },
      app: 'touch "$ZABCHECK_DATA/load" "$ZABCHECK_FOLDER/kept"; exec sleep 600',
      verify:
        'getent hosts b && ls "$ZABCHECK_DATA/load" "$ZABCHECK_FOLDER/kept" && grep -c start /tmp/starts',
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
    await opened(pathToFileURL(join(directory, "report.html")).href, async ({ page, text, flaws }) => {
      await page.getByRole("tab", { name: "Application" }).click();
      await text("goodbye");
      expect(await page.innerText("#node-output")).toMatch(
        /freeze node b.*kill node a.*\bb\s+[\d.]+\s+goodbye/s,
      );
      expect(await flaws()).toEqual([]);
    });
  },
);

const hasCompose = spawnSync("sh", ["-c", "docker-compose version || docker compose version"]).status === 0;

/** Each node says five times a second whether it reaches each node, and how fast. */
const caller = String.raw`node -e '
  const net = require("net");
  net.createServer((socket) => socket.destroy()).listen(7000);
  for (const host of ["a", "b", "app"]) setInterval(() => {
    const [from, socket] = [Date.now(), net.connect(7000, host).setTimeout(1500)];
    const say = (word) => (console.log(word, host), socket.destroy());
    socket.on("connect", () => say(Date.now() - from > 900 ? "slow" : "reaches")).on("timeout", () => say("misses")).on("error", () => {});
  }, 200)' &`;

test.skipIf(docker.reason !== undefined || !hasCompose)(
  docker.title("the services of a compose file lose their links, and leave nothing behind (needs Compose)"),
  async () => {
    const results = mkdtempSync(join(tmpdir(), "zabcheck-compose-"));
    onTestFinished(() => rmSync(results, { recursive: true }));
    const engine = await connectEngine();
    await prepareProgramImages([], () => {});
    const image = (await engine.listImages())
      .flatMap(({ RepoTags }) => RepoTags ?? [])
      .find((tag) => tag.startsWith("zabcheck/tools:"))!;
    const session = client.replace(/\/dev\/tcp\/.*/, "/dev/tcp/coordinator/2181");
    const script = `cat /shared/greeting /theirs; echo changed >/theirs; ${caller} ${session}`.replaceAll(
      "$",
      "$$$$",
    );
    const volumes = ["shared:/shared", "./theirs:/theirs"];
    const depends_on = {
      coordinator: { condition: "service_healthy" },
      setup: { condition: "service_completed_successfully" },
    };
    const node = { image, command: ["sh", "-c", script], volumes, depends_on, ports: ["7000"] };
    const setup = {
      image,
      command: "sh -c 'sleep 1; echo $$WORD >/shared/greeting'",
      environment: ["WORD=hello"],
      volumes,
    };
    const coordinator = { image: "zookeeper:3.9", healthcheck: { test: "true" } };
    const compose = join(results, "compose.yaml");
    writeFileSync(
      compose,
      JSON.stringify({
        services: { coordinator, setup, a: node, b: node, app: node },
        volumes: { shared: {} },
      }),
    );
    writeFileSync(join(results, "theirs"), "unchanged");

    const faults = ["cut node a from b", "delay node app-service by 500ms"];
    const schedule = [...faults.flatMap((fault) => [fault, "wait 3s", "heal"]), "wait 1s", "end"];
    const program = String.raw`while read -r line; do id=$(echo "$line" | cut -d, -f1); echo "$id, \"ok\": true, \"value\": \"$(getent hosts a | wc -l).$ZABCHECK_CLIENT.$(date +%N)\"}"; done`;
    const load = { workload: "sequential-ids", program, programImage: image, clients: 1, rate: 5 };
    const { checks, directory, evidence } = await run({ ...load, compose, schedule, results });

    expect(checks.filter(({ verdict }) => verdict !== "holds")).toEqual([]);
    const logOf = (file: string): string => readFileSync(join(directory, file), "utf8");
    expect(logOf("a.log")).toMatch(/hello[^]*reaches b[^]*misses b[^]*slow app[^]*reaches b/);
    expect(logOf("c0.txt")).toContain('"1.c0.');
    expect(evidence!.faults.map(({ effects }) => effects["packets between nodes"])).toEqual([1, 1]);
    expect(logOf("../../theirs")).toBe("unchanged");
    const filters = { label: [`zabcheck.pid=${process.pid}`] };
    expect(await engine.listContainers({ all: true, filters })).toEqual([]);
    expect(await engine.listNetworks({ filters })).toEqual([]);
    expect((await engine.listVolumes({ filters })).Volumes ?? []).toEqual([]);
  },
);
