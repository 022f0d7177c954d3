import type { RunContext } from "../../clients/run-context.ts";
import type { ProgramClient } from "./client.ts";
import type { ResponseShape } from "./lines.ts";
import { type ProgramTask, turnRestMs } from "./task.ts";

const pollMs = 50;

/** The value `false` says that the program did not get through. Any other says nothing. */
const passage: ResponseShape = {
  expected: "any value",
  accepts: () => true,
  read: (value) => (value === false ? false : null),
};

/*
 * In each *round*, all clients enter and leave one double barrier, whose name is the round's number. A round
 * is *broken* if one client has moved on without passing the barrier. The others may then wait forever,
 * so their programs are restarted after a while, and they move on too.
 */

/** The state that all clients of a run share. */
interface Rounds {
  /** The round that each client is in. A client without an entry has yet to begin round 0. */
  readonly current: Map<ProgramClient, number>;
  readonly brokenRounds: Set<number>;
  /** The round after which all clients stop. Undefined until the first client settles. */
  last: number | undefined;
}

function roundsOf(context: RunContext): Rounds {
  return context.shared("rounds", () => ({ current: new Map(), brokenRounds: new Set(), last: undefined }));
}

/** How long clients may wait at a broken barrier before they are terminated, in session timeouts. */
const patienceTimeouts = 2;
/** How long a client stays inside a barrier while the run settles. */
const settlingWorkMs = 1;

/** What programs do in the workload `double-barrier`: all meet at one barrier after the other. */
export const barrierTask: ProgramTask = {
  turn: (client, { random, context }) => passBarrier(client, context, random.between(0, turnRestMs)),
  async settle(client, { context }) {
    const rounds = roundsOf(context);
    // A barrier needs every client, so all must stop after the same round. No client has begun this one yet.
    rounds.last ??= Math.max(...rounds.current.values()) + 1;
    while ((rounds.current.get(client) ?? 0) <= rounds.last && !context.stopping)
      await passBarrier(client, context, settlingWorkMs);
  },
};

/** Enters the barrier of the client's round, stays for `workMs`, leaves, and moves to the next round. */
async function passBarrier(client: ProgramClient, context: RunContext, workMs: number): Promise<void> {
  const { current, brokenRounds } = roundsOf(context);
  const round = current.get(client) ?? 0;
  current.set(client, round);

  let isWaiting = true;
  const supervised = restartIfBroken(client, context, round, () => isWaiting);
  const isThrough = await enterAndLeave(
    client,
    { barrier: `${round}`, size: context.options.workers },
    workMs,
  );
  isWaiting = false;
  await supervised;

  // The run has stopped during an operation. `settle` continues this round.
  if (client.operation !== undefined) return;
  if (!isThrough) brokenRounds.add(round);
  current.set(client, round + 1);
}

/**
 * Returns true if the client has left the barrier. If the end of the run has left `enter` or `leave` open,
 * this waits for that response and does not send the request again.
 */
async function enterAndLeave(
  client: ProgramClient,
  barrier: { readonly barrier: string; readonly size: number },
  workMs: number,
): Promise<boolean> {
  const passes = async (op: "enter" | "leave"): Promise<boolean> => {
    const done = await (client.operation === op ? client.finish() : client.perform(op, barrier, passage));
    return done !== undefined && done.value !== false;
  };
  if (client.operation === "leave") return passes("leave");
  if (!(await passes("enter"))) return false;
  await client.pause(workMs);
  // `perform` would start a new copy, which has not entered and so cannot leave.
  if (!client.isRunning) return false;
  return passes("leave");
}

/** Restarts a program that waits too long at a broken barrier. */
async function restartIfBroken(
  client: ProgramClient,
  context: RunContext,
  round: number,
  isWaiting: () => boolean,
): Promise<void> {
  const { brokenRounds } = roundsOf(context);
  const patienceMs = patienceTimeouts * context.options.sessionTimeoutMs;
  let waitedMs = 0;
  while (isWaiting() && !context.stopping) {
    if (brokenRounds.has(round)) waitedMs += pollMs;
    if (waitedMs > patienceMs) return client.restart();
    await context.sleep(pollMs);
  }
}
