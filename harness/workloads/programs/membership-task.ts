import type { Json } from "../../../model/index.ts";
import type { RunContext } from "../../clients/run-context.ts";
import type { Worker } from "../../clients/worker.ts";
import type { Done, ProgramClient } from "./client.ts";
import type { ResponseShape } from "./lines.ts";
import { type ProgramTask, turnRestMs } from "./task.ts";

/** The longest stay of a program in the group, and how often it checks on the others, in ms. */
const stayMs = 500;
const pollMs = 50;
/** How long a session can outlive its client's last contact, in session timeouts. */
export const oldSessionTimeouts: number = 1.5;
/** The share of members that stay through a loss of contact. The others may leave in the middle of it. */
const patientShare = 0.7;

export const names: ResponseShape = {
  expected: 'a list of names, such as {"value": ["1.0", "2.0"]}',
  accepts: (value) => Array.isArray(value) && value.every((each) => typeof each === "string"),
};

interface ProgramMember {
  readonly name: string;
  readonly client: ProgramClient;
  /** It belongs to the group for as long as this copy of its program lives. */
  readonly copy: number;
}

/** The member that each client is, if any. */
function groupOf(context: RunContext): Map<ProgramClient, ProgramMember> {
  return context.shared("group", () => new Map());
}

/** The members whose copies still live. */
function membersOf(context: RunContext): readonly string[] {
  return [...groupOf(context).values()]
    .filter(({ client, copy }) => client.copy === copy)
    .map(({ name }) => name);
}

/** A name may be listed twice, because a member can have a second znode from an earlier session. */
export function listsExactly(listed: Json, members: readonly string[]): boolean {
  const distinct = new Set(listed as readonly string[]);
  return distinct.size === members.length && members.every((name) => distinct.has(name));
}

/**
 * What programs do in the workload `membership`: they join, ask for the list of members, and leave. A program
 * is restarted if it is unknown whether it is a member.
 */
export const membershipTask: ProgramTask = {
  plan: "membership",
  async turn(client, worker) {
    const { random, context } = worker;
    await context.sleep(random.between(0, turnRestMs));
    await client.perform("members", null, names);
    await awaitEndOfCalm(client, context);
    if (context.stopping) return;

    const member = await join(client, context);
    if (member === undefined) return;
    await stay(member, worker);
    await awaitEndOfCalm(client, context);
    // A client that is a member when the run stops remains one, so that the last lists are not all empty.
    if (!context.stopping) await leave(member, context);
  },
  // While clients settle, `stopping` is false again. It becomes true when the time for that is up.
  async settle(client, { context }) {
    const isChanging = client.operation === "join" || client.operation === "leave";
    await (isChanging ? awaitChange(client, client.finish()) : client.finish());
    const outcome = context.shared("last lists", () => ({ areRight: true }));
    const catchUp = async (round: string): Promise<void> => {
      await awaitAll(client, context, `${round} changes`);
      let isRight = false;
      await client.catchUp(
        "members",
        names,
        (listed) => (isRight = listsExactly(listed, membersOf(context))),
      );
      outcome.areRight &&= isRight;
      await awaitAll(client, context, `${round} lists`);
    };

    await catchUp("first");
    // A copy that has lost its watch has the right list until the group changes.
    if (!outcome.areRight || !context.cluster.has("znodes") || context.stopping) return;
    const member = groupOf(context).get(client);
    await (member?.copy === client.copy ? leave(member, context) : join(client, context));
    await catchUp("second");
  },
};

/**
 * During every other stretch of clients' faults, nobody joins or leaves. A change would send the victim a
 * watch event, and its reaction to that could set a watch that it would otherwise have lost.
 */
async function awaitEndOfCalm(client: ProgramClient, context: RunContext): Promise<void> {
  if (!context.cluster.has("znodes")) return;
  const faults = context.shared("stretches of faults", () => ({
    clients: new Set<ProgramClient>(),
    areActive: false,
    stretches: 0,
  }));
  faults.clients.add(client);
  while (!context.stopping) {
    const areActive = [...faults.clients].some(({ hasActiveFault }) => hasActiveFault);
    if (areActive && !faults.areActive) faults.stretches++;
    faults.areActive = areActive;
    if (!areActive || faults.stretches % 2 === 0) return;
    await context.sleep(pollMs);
  }
}

/** Waits until every client has reached the same point. */
async function awaitAll(client: ProgramClient, context: RunContext, point: string): Promise<void> {
  const arrived = context.shared(point, () => new Set<ProgramClient>()).add(client);
  while (arrived.size < context.options.workers && !context.stopping) await context.sleep(pollMs);
}

async function join(client: ProgramClient, context: RunContext): Promise<ProgramMember | undefined> {
  // The entry comes first, because the join may end only in `settle`. If it fails, the restart voids it.
  const member = { name: client.uniqueName(), client, copy: client.copy };
  groupOf(context).set(client, member);
  return (await awaitChange(client, client.perform("join", member.name))) === "done" ? member : undefined;
}

async function leave({ name, client, copy }: ProgramMember, context: RunContext): Promise<void> {
  groupOf(context).delete(client);
  // A new copy knows nothing of the member that its predecessor was.
  if (client.copy === copy) await awaitChange(client, client.perform("leave", name));
}

/**
 * Waits for a join or a leave. If it fails or its outcome is unknown, a restart makes sure that the client
 * drops out. If the run stops first, the operation stays open, and `settle` waits for it again.
 */
async function awaitChange(
  client: ProgramClient,
  change: Promise<Done | undefined>,
): Promise<"done" | "open" | "restarted"> {
  if ((await change) !== undefined) return "done";
  if (client.operation !== undefined) return "open";
  await client.restart();
  return "restarted";
}

/**
 * Asks for the members now and then: at least once, and for at least `keepMs`. To leave would hide a lost
 * registration. So after a loss of contact, a patient member stays until its old session must have ended and
 * it is listed again, or else until the last lists are checked.
 */
async function stay({ name, client, copy }: ProgramMember, { random, context }: Worker): Promise<void> {
  const { network } = client;
  const isPatient = context.cluster.has("znodes") && random.chance(patientShare);
  let session = network.credentials?.session;
  let leftMs = client.keepMs;
  let mustBeListed = false;
  let isListed = false;
  do {
    const pauseMs = random.between(1, stayMs);
    await client.pause(pauseMs);
    if (context.stopping) return;
    // A frozen copy answers only when its fault is over.
    const hadFault = client.hasActiveFault;
    const listed = await client.perform("members", null, names);
    if (context.stopping) return;
    leftMs -= pauseMs;
    isListed = Array.isArray(listed?.value) && listed.value.includes(name);

    const hasLostContact = hadFault || !network.isConnected || network.credentials?.session !== session;
    session = network.credentials?.session;
    if (isPatient && hasLostContact) {
      mustBeListed = true;
      leftMs = Math.max(leftMs, oldSessionTimeouts * context.options.sessionTimeoutMs);
    }
  } while (client.copy === copy && (leftMs > 0 || (mustBeListed && !isListed)));
}
