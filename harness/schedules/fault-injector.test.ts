import { expect, test } from "vitest";
import { EmbeddedCluster } from "../../clusters/index.ts";
import { type FaultEvent, type AutomaticRepair, parseFaultEvent } from "../../model/index.ts";
import { FaultInjector } from "./fault-injector.ts";

test("a repair that a later undo records keeps its own time, on the history's clock", async () => {
  const repair: AutomaticRepair = {
    server: "s1",
    kind: "refusal",
    isEmptied: true,
    timeNs: 30e9,
    summary: "",
  };
  const events: FaultEvent[] = [];
  const injector = new FaultInjector({
    cluster: Object.assign(new EmbeddedCluster({ seed: 1 }), { repairs: [repair] }),
    startNs: 3e9,
    stopping: false,
    stop: () => {},
    sleep: async () => {},
    now: () => 43e9,
    record: (event) => void events.push(parseFaultEvent(event)!),
  });

  const entry = { id: 0, family: "kill", plan: {} };
  await injector.undo(entry, { fault: { kind: "kill", servers: ["s2"] }, undo: async () => {} });

  expect(events.flatMap((event) => event.repair ?? [])).toEqual([{ ...repair, timeNs: 27e9 }]);
});
