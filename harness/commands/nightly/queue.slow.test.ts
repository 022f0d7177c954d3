import { randomBytes } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { installedCommand } from "../../testing/index.ts";
import { job } from "../../nightly/testing/jobs.ts";
import { checkNightlyRun } from "../../nightly/testing/kills.ts";
import { parseQueueAddress } from "../../nightly/queue/address.ts";
import {
  freePort,
  QueueSetting,
  redisForTests,
  start,
  summaryOf,
  until,
} from "../../nightly/testing/queue.ts";
import { unpackInto } from "../../nightly/queue/archive.ts";
import { answerOffer, offerFolder, requestPieces } from "../../nightly/queue/transfer.ts";

test("refuses invalid addresses, and shows an address without its password", () => {
  for (const url of ["localhost:6379", "http://a", "redis://", "redis:///0", "redis://a/x", "redis://a?b=c"])
    expect(() => parseQueueAddress(url)).toThrow("the address is invalid");
  expect(parseQueueAddress("redis://:secret@a:1/2").shown).toBe("redis://a:1/2");
  expect(parseQueueAddress("rediss://a").shown).toBe("rediss://a");
});

test(
  "without a Redis server, workers and plans end, and no nightly run begins",
  { tags: "soak" },
  async () => {
    const command = await installedCommand();
    const folder = mkdtempSync(join(tmpdir(), "zabcheck-queue-"));
    const nowhere = `redis://:secret@127.0.0.1:${await freePort()}`;
    for (const words of [["worker"], ["nightly", "embedded"]]) {
      const { code, stderr } = await start(command, [...words, "--results", folder, "--queue", nowhere])
        .ended;
      expect(code).toBe(70);
      expect(stderr).toMatch(/^zabcheck: no Redis server answers at redis:\/\/127.*ECONNREFUSED.*\n$/);
      expect(stderr).not.toContain("secret");
    }
    expect(readdirSync(folder)).toEqual([]);
    rmSync(folder, { recursive: true });
  },
);

const redisHere = redisForTests();

describe.skipIf(redisHere.reason !== undefined)(redisHere.title("with a Redis"), () => {
  const setting = new QueueSetting();

  test(
    "if one of three workers is killed during a job, every job is still done once",
    { tags: "soak" },
    async () => {
      const run = { workloads: ["register"], faults: ["kill"], rate: 200, clients: 4, time: "4s", seeds: 5 };
      const workers = ["a", "b", "c"].map((name) => setting.worker(name));
      // The victim dies in its first job. The files of an earlier one might still be on their way.
      const nightly = setting.nightly({ runs: [run] });
      const [victim, ...others] = workers;
      const taken = new RegExp(`^(register\\S+) was taken by \\S+/${victim!.child.pid}$`, "m");
      await until(() => taken.test(nightly.said()), "a worker has a job");
      const lost = taken.exec(nightly.said())?.[1];
      victim!.child.kill("SIGKILL");
      const summary = await summaryOf(nightly);
      expect(summary.jobs.map(({ status }) => status)).toEqual(Array.from({ length: 5 }, () => "done"));
      // The lost job was started twice, all others once. Each has ended once.
      expect(summary.jobs.filter(({ starts }) => starts !== 1).map(({ id, starts }) => [id, starts])).toEqual(
        [[lost, 2]],
      );
      expect(setting.journal.match(/"ended"/g)).toHaveLength(5);
      expect(nightly.said()).toContain(`${lost}: its worker is silent, and another one takes the job`);
      // The runs' files are here, and complete.
      expect(await checkNightlyRun(setting.nightlyRun)).toBe(5);
      for (const { directory } of summary.jobs)
        for (const file of ["manifest.json", "report.html"])
          expect(existsSync(join(setting.nightlyRun, directory ?? "missing", file))).toBe(true);
      expect(readdirSync(join(setting.nightlyRun, "incoming"))).toEqual([]);
      expect(readdirSync(join(setting.nightlyRun, "logs"))).toHaveLength(5);
      // Nothing remains in Redis or on the workers that still run.
      await until(
        async () => (await setting.client.keys("zabcheck:*")).length === 0,
        "the offers have ended",
      );
      expect(await setting.client.keys("bull:zabcheck:small*")).toEqual([]);
      for (const { child } of others) child.kill("SIGINT");
      expect(await Promise.all(others.map(async ({ ended }) => (await ended).code))).toEqual([0, 0]);
      for (const name of ["b", "c"]) expect(readdirSync(join(setting.folder, name))).toEqual([]);
    },
  );

  test(
    "a worker refuses a plan of another version, returns its job and ends; an invalid job fails",
    { tags: "soak" },
    async () => {
      const { queue } = setting;
      const order = { zabcheck: "99.0.0", nightlyRun: "small.1", job: job("a", ["run", "register"]) };
      await queue.add("a", order, { jobId: "small.1.a" });
      const one = setting.worker("a");
      expect(await one.ended).toMatchObject({ code: 70 });
      expect(one.said()).toMatch(
        /zabcheck: the plan small\.1 needs zabcheck 99\.0\.0, this worker runs \d.*install the same/,
      );
      expect(await queue.getWaitingCount()).toBe(1);
      await queue.remove("small.1.a");
      const bad = await queue.add("b", { ...order, job: job("b", ["clean"]) });
      const two = setting.worker("b");
      await until(async () => (await queue.getFailedCount()) === 1, "it failed");
      expect((await queue.getJob(bad.id ?? ""))?.failedReason).toContain("not a job of a plan");
      two.child.kill("SIGINT");
      expect(await two.ended).toMatchObject({ code: 0 });
    },
  );

  const key = "zabcheck:files:a/b";
  const run = join("runs", "job", "register", "1");

  test.each(["noeviction", "allkeys-lru"].filter((_, at) => sized(at === 0, true)))(
    "a folder that is larger than a Redis with %s arrives unchanged, and evicts nothing",
    async (policy) => {
      const { client, folder } = setting;
      const [from, to] = [join(folder, "from"), join(folder, "to")];
      mkdirSync(join(from, run, "servers"), { recursive: true });
      const large = randomBytes(8_000_000);
      writeFileSync(join(from, run, "history.jsonl"), large);
      writeFileSync(join(from, run, "servers", "empty.log"), "");
      // A run that arrived before, which was not recorded.
      mkdirSync(join(to, run), { recursive: true });
      writeFileSync(join(to, run, "manifest.json"), "torn");
      await client.set("a job", "1");
      await client.config("SET", "maxmemory", "5mb", "maxmemory-policy", policy);
      try {
        const offer = offerFolder(client, key, from, new AbortController().signal);
        // A plan that is killed after two pieces.
        const killed = requestPieces(client, key);
        for (const _ of [0, 1]) await killed.next();
        await unpackInto(to, "job", requestPieces(client, key));
        await answerOffer(client, key, "received");
        expect(await offer).toBe(true);
      } finally {
        await client.config("SET", "maxmemory", "0", "maxmemory-policy", "noeviction");
      }
      expect(readFileSync(join(to, run, "history.jsonl")).equals(large)).toBe(true);
      expect(readFileSync(join(to, run, "servers", "empty.log"), "utf8")).toBe("");
      expect(existsSync(join(to, run, "manifest.json"))).toBe(false);
      expect(await client.keys("[az]*")).toEqual(["a job"]);
    },
  );

  test("the plan gives up on a silent worker", async () => {
    const pieces = requestPieces(setting.client, key, 50);
    await expect(unpackInto(setting.folder, "job", pieces)).rejects.toThrow("the worker is silent");
  });

  test("a violation counts although its files cannot be stored, and the worker keeps them", async () => {
    const nightly = setting.nightly({ explorations: [{ model: "die-hard" }] });
    await until(async () => (await setting.queue.getWaitingCount()) === 1, "its job waits");
    writeFileSync(join(setting.nightlyRun, "incoming"), "not a folder");
    const worker = setting.worker("a");
    const { verdict, jobs } = await summaryOf(nightly);
    await until(() => worker.said().includes("has not taken the files"), "the offer has ended");
    const kept = join(setting.folder, "a", readdirSync(join(setting.folder, "a"))[0]!);
    expect([verdict, jobs[0]!.directory]).toEqual(["violated", null]);
    expect(jobs[0]!.detail).toContain(kept);
    expect(readdirSync(kept)).toContain("runs");
  });

  test("a job that Redis loses again and again ends without a verdict", { tags: "soak" }, async () => {
    const nightly = setting.nightly({ explorations: [{ model: "die-hard" }] });
    const evicting = setInterval(() => void setting.client.flushall(), 100);
    const { verdict, jobs } = await summaryOf(nightly).finally(() => clearInterval(evicting));
    expect([verdict, jobs[0]!.detail]).toEqual(["unknown", expect.stringContaining("Redis has lost it")]);
  });
});
