import { expect, it } from "vitest";
import { explore } from "../../checkers/exploration/explore.ts";
import { canonical, type Parameters, type Value } from "../index.ts";
import { sampled } from "../testing/index.ts";
import type { WithReader } from "./clients.ts";
import { zabModel } from "./index.ts";
import { serversOf } from "./properties.ts";
import { deliveredBy } from "./protocol/state.ts";

/** The verdicts, and all that `facts` says of any reachable state. */
async function reachable(
  parameters: Parameters,
  facts: (zab: WithReader) => readonly string[],
): Promise<object> {
  const found = new Set<string>();
  const { verdicts, witnesses, ending } = await explore(zabModel, {
    parameters,
    symmetry: parameters["reads"] === undefined,
    recoverability: true,
    liveness: parameters["servers"] === 3 && Number(parameters["failures"]) < 2,
    observe(now) {
      for (const fact of facts(now as WithReader)) found.add(fact);
    },
  });
  expect(ending).toBe("complete");
  return {
    facts: [...found].toSorted(),
    verdicts: verdicts.map(({ name, verdict, vacuous }) => [name, verdict, vacuous]),
    witnesses: witnesses.map(({ name, seen }) => [name, seen]),
  };
}

/** All disks together, without the servers' names; and what each server delivers. */
function disksAndDeliveries(zab: WithReader): readonly string[] {
  const servers = serversOf(zab);
  const disks = servers.map((each) =>
    JSON.stringify([zab.acceptedEpoch[each], zab.currentEpoch[each], zab.log[each]]),
  );
  return [disks.toSorted().join(), ...servers.map((each) => JSON.stringify(deliveredBy(zab, each)))];
}

it.each(
  sampled(
    [
      { servers: 3, transactions: 1, failures: 1 },
      { servers: 3, transactions: 2, failures: 1 },
      { servers: 3, transactions: 2, failures: 2 },
      { servers: 3, transactions: 0, failures: 3 },
      { servers: 4, transactions: 1, failures: 1 },
      { servers: 5, transactions: 0, failures: 1 },
    ],
    (_, at) => at === 0,
  ),
)("merged steps reach the same disks, deliveries and verdicts: %j", async (bounds) => {
  const merged = await reachable({ ...bounds, merge: true }, disksAndDeliveries);
  expect(merged).toEqual(await reachable({ ...bounds, merge: false }, disksAndDeliveries));
});

it.each(
  sampled(
    [
      { servers: 2, transactions: 1, failures: 1, reads: 1 },
      { servers: 3, transactions: 1, failures: 0, reads: 2 },
      { servers: 3, transactions: 1, failures: 1, reads: 1 },
    ],
    (_, at) => at === 0,
  ),
)("merged steps give the same histories: %j", async (bounds) => {
  const histories = ({ history }: WithReader): readonly string[] => [canonical(history as Value)];
  expect(await reachable({ ...bounds, merge: true }, histories)).toEqual(
    await reachable({ ...bounds, merge: false }, histories),
  );
});
