import { OperationError } from "../../../model/index.ts";
import { serversOf } from "../../../model/fault.ts";
import type { ServerName } from "../../../model/server-names.ts";
import type { DockerEnsemble } from "./effect.ts";
import { mechanismsInOrder } from "./index.ts";

/**
 * Looks for a reason why a server does not serve although no current fault hits it: a fault that was not
 * undone, or a cause outside of the run. Called when the ensemble does not recover, so that ZooKeeper is not
 * blamed. Returns OperationError "hindered" for the first reason found; undefined if there is none.
 */
export async function hindranceIn(
  servers: readonly ServerName[],
  ensemble: DockerEnsemble,
): Promise<OperationError | undefined> {
  const touched = new Set(ensemble.unfinished().flatMap(serversOf));
  const untouched = servers.filter((server) => !touched.has(server));
  for (const server of untouched) {
    const member = ensemble.member(server);
    for (const mechanism of mechanismsInOrder) {
      const reason = await mechanism.findLeftover?.(member, ensemble);
      if (reason !== undefined) return hindered(`${server} ${reason}`);
    }
  }
  // A busy host makes servers slow, but does not make them exit.
  for (const server of untouched) if (!(await ensemble.member(server).state()).running) return undefined;
  // All servers share the host, so one measurement is enough.
  const [server] = untouched;
  if (server === undefined) return undefined;
  const share = await ensemble.member(server).machine.processorShare();
  if (share >= processorShareMin) return undefined;
  return hindered(`the Docker host is too busy: a process gets ${Math.round(100 * share)} % of a processor`);
}

/** With less of a processor than this, servers may be too slow to elect a leader in time. */
const processorShareMin = 0.25;

function hindered(reason: string): OperationError {
  return new OperationError(
    "hindered",
    reason,
    "this says nothing about ZooKeeper: remove the cause, and run it again",
  );
}
