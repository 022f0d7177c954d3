import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { sized } from "../../model/testing/index.ts";
import { readHistory } from "../../checkers/index.ts";
import { type Event, faultEvents, fieldsOf, parseSessionEvent } from "../../model/index.ts";
import { beginsIdle } from "../../model/recipes/index.ts";
import { effectOfRun } from "./dimensions/choose.ts";
import { performIn, trial } from "../testing/trial.ts";

const results = mkdtempSync(join(tmpdir(), "zabcheck-loads-"));
afterAll(() => rmSync(results, { recursive: true, force: true }));

/** Runs the loads of a dimension beside a workload on the embedded ensemble. Everything must hold. */
async function eventsWith(dimensions: string, workload: string, faults: string): Promise<readonly Event[]> {
  const { loads } = effectOfRun({ dimensions, seed: 1 });
  const options = { time: "12s", clients: 3, rate: 30, faults };
  const { history, manifest } = await performIn(results, workload, options, ({ clients, spec }) => ({
    clients: {
      ...clients,
      async setup(session) {
        await clients.setup(session);
        for (const load of loads) await load.setup?.(session);
      },
      async work(worker) {
        const beside = worker.number === 0 ? loads : [];
        const working = Promise.all(beside.map(async (load) => load.work?.(worker.context, spec.time)));
        const [settle] = await Promise.all([clients.work(worker), working]);
        return settle;
      },
    },
  }));
  expect(manifest.verdicts.filter(({ verdict }) => verdict !== "holds")).toEqual([]);
  return (await readHistory(history, "zabcheck")).events;
}

/** The parts of the multis that have succeeded. */
function partsOfMultis(events: readonly Event[]): readonly ReturnType<typeof fieldsOf>[] {
  const multis = events.filter(({ f, type }) => f === "multi" && type === "ok");
  return multis.flatMap(({ value }) => fieldsOf(value)["operations"] as ReturnType<typeof fieldsOf>[]);
}

test.each(
  ["api", "leader-election", "lock", "membership", "configuration", "queue", "double-barrier"].filter(
    (_, at) => sized(at === 0, true),
  ),
)("in an idle phase, the clients of %s only keep their sessions", async (workload) => {
  const events = await eventsWith("idle", workload, "kill,partition");
  let isIdle = false;
  const whileIdle = events.filter((event) => (isIdle = beginsIdle(event) ?? isIdle));
  expect(whileIdle.length).toBeGreaterThan(0);
  const end = events.findLast((event) => beginsIdle(event) === true)!;
  // The run's end lets the waiting operations go, a moment before the event `active`.
  const requests = whileIdle.filter(
    ({ type, process, time }) =>
      type === "invoke" && typeof process === "number" && time < Math.max(end.time, 12e9),
  );
  const keeping = ["addAuth", "setWatches", "closeSession"];
  expect(requests.filter(({ f }) => !keeping.includes(f))).toEqual([]);
  const connects = whileIdle.map(parseSessionEvent).filter((event) => event?.f === "connect");
  expect(connects.filter((event) => !("resumed" in event && event.resumed))).toEqual([]);
});

test("a fault that waits for a write ends an idle phase", async () => {
  const events = await eventsWith("idle", "register", "slow-disk");
  expect(faultEvents(events).filter(({ action }) => action === "unfired")).toEqual([]);
});

test("a flood has thousands of requests in flight", async () => {
  let open = 0;
  let openMax = 0;
  for (const { process, type } of await eventsWith("floods", "register", "kill")) {
    if (typeof process === "number") open += type === "invoke" ? 1 : -1;
    openMax = Math.max(openMax, open);
  }
  expect(openMax).toBeGreaterThanOrEqual(2500);
});

test("a large tree has thousands of znodes", async () => {
  const parts = partsOfMultis(await eventsWith("large-tree", "register", "kill"));
  expect(parts.filter(({ op }) => op === "create").length).toBeGreaterThanOrEqual(5000);
});

test("large values and long lists are read back", async () => {
  const events = await eventsWith("large-values", "register", "none");
  const longest = (field: string): number =>
    Math.max(...events.map(({ value }) => (fieldsOf(value)[field] as string | undefined)?.length ?? 0));
  expect(longest("data")).toBeGreaterThan(1_048_000);
  expect(longest("children")).toBe(500);
});

test("thousands of distinct ACLs are created, and nearly all of them are deleted", async () => {
  const parts = partsOfMultis(await eventsWith("many-acls", "register", "none"));
  const creates = parts.filter(({ op }) => op === "create");
  expect(new Set(creates.map(({ acl }) => JSON.stringify(acl))).size).toBeGreaterThan(2000);
  expect(parts.filter(({ op }) => op === "delete")).toHaveLength(creates.length - 60);
});

test("bulk data goes through every server, and its ACLs stay", async () => {
  const done = (await eventsWith("bulk-data", "register", "none"))
    .filter(({ type }) => type === "ok")
    .map((event) => ({ ...event, fields: fieldsOf(event.value) }))
    .filter(({ fields }) => String(fields["path"]).startsWith("/zabcheck-bulk/"));
  const values = done.filter(({ f }) => f === "setData").map(({ fields }) => fields["data"] as string);
  expect(new Set(values.map((data) => `${data.slice(0, 2)} ${data.length}`))).toEqual(
    new Set(["s1 10000", "s2 10000", "s3 10000"]),
  );
  const acls = done.flatMap(({ fields }) => (fields["acl"] ?? []) as unknown[]);
  expect(acls.length).toBeGreaterThan(2000);
  expect(done.filter(({ f }) => f === "delete")).toEqual([]);
});

test("text beyond ASCII reaches logins, ACLs, watches and their restoration", async () => {
  const { events, verdicts } = await trial("api", { faults: "kill", rate: 300, options: { unicode: 1 } });
  expect(verdicts.filter(({ verdict }) => verdict !== "holds")).toEqual([]);
  const withText = events.filter(({ value }) => /[^\p{ASCII}]/u.test(JSON.stringify(value)));
  expect(withText.map(({ f, error }) => error ?? f)).toEqual(
    expect.arrayContaining(["addAuth", "setWatches", "NodeDataChanged", "getACL", "NoAuth"]),
  );
});
