import { expect, test, vi } from "vitest";
import { HistoryTally } from "../clients/tally.ts";
import { workOvertime } from "./overtime.ts";

/** The seconds of overtime of a run whose servers are down from its start until `downS`. */
async function overtimeS(
  runS: number,
  downS: number,
  { perS, rate }: { perS: number; rate?: number } = { perS: 100, rate: 0 },
): Promise<number> {
  let nowS = runS;
  const tally = new HistoryTally(1, false);
  vi.spyOn(tally.outages, "totalMs").mockImplementation(() => 1000 * Math.min(nowS, downS));
  const answer = (): void =>
    void tally.operations.set("write", { invoked: 1, answered: perS * Math.max(0, nowS - downS) });
  const sleep = async (ms: number): Promise<void> => {
    nowS += ms / 1000;
    answer();
  };
  answer();
  await workOvertime({ tally, stopping: false, now: () => nowS * 1e9, sleep }, 1000 * runS, rate);
  return nowS - runS;
}

test.for([
  { when: "the outage was short", runS: 40, downS: 10, expected: 0 },
  { when: "the outage took most of the run", runS: 40, downS: 34, expected: 9 },
  { when: "the servers return only after the run", runS: 20, downS: 23, expected: 13 },
  { when: "a short run ends before the first response", runS: 8, downS: 12, expected: 5 },
  { when: "the servers never return", runS: 40, downS: Infinity, expected: 84 },
])("the overtime is $expected s if $when", async ({ runS, downS, expected }) => {
  expect(await overtimeS(runS, downS)).toBe(expected);
});

test.for([
  { when: "a busy machine answers two requests a second", options: { perS: 2, rate: 2000 }, expected: 17 },
  { when: "it answers hardly any", options: { perS: 0.25, rate: 0 }, expected: 30 },
  { when: "the rate asks for no more", options: { perS: 2, rate: 2 }, expected: 0 },
  { when: "the clients are a user's processes", options: { perS: 2 }, expected: 0 },
])("a run of 8 s gets $expected s more if $when", async ({ options, expected }) => {
  expect(await overtimeS(8, 0, options)).toBe(expected);
});
