import type { Json } from "../../../model/index.ts";
import type { RunContext } from "../../clients/run-context.ts";
import type { Worker } from "../../clients/worker.ts";
import type { Done, ProgramClient } from "./client.ts";
import type { ResponseShape } from "./lines.ts";
import { type ProgramTask, turnRestMs } from "./task.ts";

/** The longest stay of a program in the group, and how often it checks on the others, in ms. */
const stayMs = 500;
const pollMs = 50;

const names: ResponseShape = {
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

function matchesGroup(listed: Json, group: ReadonlyMap<ProgramClient, ProgramMember>): boolean {
  const members = [...group.values()]
    .filter(({ client, copy }) => client.copy === copy)
    .map(({ name }) => name);
  return members.toSorted().join() === (listed as readonly string[]).toSorted().join();
}

/**
 * What programs do in the workload `membership`: they join, ask for the list of members, and leave. A program
 * is restarted if it is unknown whether it is a member.
 */
export const membershipTask: ProgramTask = {
  async turn(client, worker) {
    const { random, context } = worker;
    const group = groupOf(context);
    await context.sleep(random.between(0, turnRestMs));
    await client.perform("members", null, names);
    if (context.stopping) return;

    // The entry comes first, because the join may end only in `settle`. If it fails, the restart voids it.
    const name = client.uniqueName();
    const { copy } = client;
    group.set(client, { name, client, copy });
    const joining = await awaitChange(client, client.perform("join", name));
    if (joining !== "done") return;

    await stay(client, worker);
    // A client that is a member when the run stops remains one, so that the last lists are not all empty.
    if (context.stopping) return;
    group.delete(client);
    // A new copy knows nothing of the member that its predecessor was.
    if (client.copy === copy) await awaitChange(client, client.perform("leave", name));
  },
  // While clients settle, `stopping` is false again. It becomes true when the time for that is up.
  async settle(client, { context }) {
    const isChanging = client.operation === "join" || client.operation === "leave";
    await (isChanging ? awaitChange(client, client.finish()) : client.finish());

    // Wait until every client has finished its last join or leave. Only then does the group stop changing.
    const settled = context.shared("settled members", () => new Set<ProgramClient>());
    settled.add(client);
    while (settled.size < context.options.workers && !context.stopping) await context.sleep(pollMs);
    await client.catchUp("members", names, (listed) => matchesGroup(listed, groupOf(context)));
  },
};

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

/** Asks for the members now and then: at least once, and for at least `keepMs`. */
async function stay(client: ProgramClient, { random, context }: Worker): Promise<void> {
  let leftMs = client.keepMs;
  do {
    const pauseMs = random.between(1, stayMs);
    await client.pause(pauseMs);
    if (context.stopping) return;
    await client.perform("members", null, names);
    if (context.stopping) return;
    leftMs -= pauseMs;
  } while (leftMs > 0);
}
