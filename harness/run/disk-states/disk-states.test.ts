import { expect, test } from "vitest";
import { logHeader, logRecord } from "../../../clusters/index.ts";
import { damagedStates } from "./damaged.ts";
import { makeDiskStates } from "./index.ts";

function logOf(...zxids: number[]) {
  const records = zxids.map((zxid) =>
    logRecord({
      header: { zxid, session: "0x1", cxid: 1, timeMs: 1 },
      body: { type: "closeSession", paths: null },
    }),
  );
  return Buffer.concat([logHeader(), ...records]);
}

const files = {
  "snapshot.0": Buffer.from("zero"),
  "snapshot.f": Buffer.from("first"),
  "snapshot.10": Buffer.from("second"),
  "log.1": logOf(1, 15),
  "log.10": logOf(16, 17),
  currentEpoch: Buffer.from("1"),
};
const states = damagedStates("s1", files);
const named = (name: string) => states.find(({ state }) => state.name === name)!;

test("damage hits the files that a state names, by their zxids", () => {
  expect(named("the newest snapshot halved").files).toEqual({ ...files, "snapshot.10": Buffer.from("sec") });
  expect(Object.keys(named("all snapshots but the oldest gone").files)).not.toContain("snapshot.f");
  expect(named("currentEpoch unrenamed").files["currentEpoch.tmp"]).toEqual(files.currentEpoch);
  expect(named("acceptedEpoch gone")).toBeUndefined();
});

test("only intact logs must be loaded", () => {
  expect(named("all snapshots empty").state.logged).toBe(17);
  expect(named("the newest log halved").state.logged).toBe(15);
});

test("each state has a name of its own, and its twins exist", () => {
  const names = states.map(({ state }) => state.name);
  expect(new Set(names).size).toBe(names.length);
  const twins = states.flatMap(({ state }) => [state.unpurged, state.withoutBroken].filter(Boolean));
  expect(twins.length).toBeGreaterThan(30);
  expect(names).toEqual(expect.arrayContaining(twins));
});

test("neighbouring crash states of one server exchange the files in which they differ", () => {
  const crash = (server: string, timeMs: number, changed: object) => ({
    state: { server, timeMs, place: "sync", acknowledged: 0 },
    files: { ...files, ...changed },
  });
  const newer = { "log.12": logOf(18), currentEpoch: Buffer.from("2") };
  const crashes = [crash("s1", 1, {}), crash("s1", 2, newer), crash("s2", 3, {})];
  const mixed = makeDiskStates("zookeeper 3.9.5", [], crashes);
  expect(mixed.map(({ state, files }) => [state.logged, String(files["currentEpoch"])])).toEqual(
    expect.arrayContaining([
      [17, "2"],
      [18, "1"],
    ]),
  );
  expect(mixed).toHaveLength(2);
  expect(makeDiskStates("zookeeper 3.5.10, upgraded to 3.9.5", [], crashes)).toEqual([]);
});
