import { expect, it } from "vitest";
import { explore } from "../../checkers/models/index.ts";
import type { Parameters } from "../index.ts";
import { zabModel } from "./index.ts";
import { serversOf } from "./properties.ts";
import { deliveredBy, type Zab } from "./protocol/state.ts";

/** The verdicts, and all that `facts` says of any reachable state. */
async function reachable(parameters: Parameters, facts: (zab: Zab) => readonly string[]): Promise<object> {
  const found = new Set<string>();
  const { verdicts, ending } = await explore(zabModel, {
    parameters,
    symmetry: true,
    recoverability: true,
    liveness: parameters["servers"] === 3 && Number(parameters["failures"]) < 2,
    observe(now) {
      for (const fact of facts(now as Zab)) found.add(fact);
    },
  });
  expect(ending).toBe("complete");
  return {
    facts: [...found].toSorted(),
    verdicts: verdicts.map(({ name, verdict, vacuous }) => [name, verdict, vacuous]),
  };
}

/** All disks together, without the servers' names; and what each server delivers. */
function disksAndDeliveries(zab: Zab): readonly string[] {
  const servers = serversOf(zab);
  const disks = servers.map((each) =>
    JSON.stringify([zab.acceptedEpoch[each], zab.currentEpoch[each], zab.log[each]]),
  );
  return [disks.toSorted().join(), ...servers.map((each) => JSON.stringify(deliveredBy(zab, each)))];
}

it.each([
  { servers: 3, transactions: 1, failures: 1 },
  { servers: 3, transactions: 2, failures: 1 },
  { servers: 3, transactions: 2, failures: 2 },
  { servers: 3, transactions: 0, failures: 3 },
  { servers: 4, transactions: 1, failures: 1 },
  { servers: 5, transactions: 0, failures: 1 },
])("the reduced search reaches the same disks, deliveries and verdicts: %j", async (bounds) => {
  const reduced = await reachable({ ...bounds, unreduced: false }, disksAndDeliveries);
  expect(reduced).toEqual(await reachable({ ...bounds, unreduced: true }, disksAndDeliveries));
});
