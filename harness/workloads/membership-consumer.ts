import type { Worker } from "../clients/worker.ts";
import {
  type MemberListState,
  type MembershipVariant,
  changed,
  memberListDecisions,
} from "../../model/recipes/index.ts";
import { ClientOperations } from "../clients/client-operations.ts";
import { RecipeClient } from "../clients/recipe-client.ts";
import { type Settle, root } from "./workload.ts";

/** The parent of the members' znodes. */
export const groupPath: string = `${root}/members`;

/** The pause between two looks of a client in the final phase. */
export const catchUpPauseMs = 100;

/**
 * One client that follows the list of members, and returns its final phase. `laggingConsumers` has the
 * clients that do not have the final list yet, and `crashed` the names under which members have crashed.
 */
export async function consume(
  worker: Worker,
  laggingConsumers: Set<number>,
  crashed: ReadonlySet<string>,
): Promise<Settle> {
  const operations = new ClientOperations(worker);
  const { consumer }: MembershipVariant = worker.changes;
  let isCatchingUp = false;
  const client = new RecipeClient(worker, {
    decisions: changed(memberListDecisions(groupPath), consumer),
    onDecision: (state: MemberListState) => {
      // The final phase is recorded as one operation, "catch-up", however often the recipe reads during it.
      if (isCatchingUp) return;
      if (state.phase === "reading" && operations.open === undefined) operations.invoke("members");
      if (state.phase === "settled" && operations.open !== undefined)
        operations.ok(client.session.id, state.members);
    },
  });

  client.command("read");
  while (!worker.context.stopping) await client.runFor(Infinity);
  // This happens before any final phase begins, so no member can find the set empty too early.
  laggingConsumers.add(worker.number);

  // The final phase. The members wait until `laggingConsumers` is empty.
  return async () => {
    await client.run(({ phase }) => phase === "settled");
    if (operations.open !== undefined) operations.info("time is up");

    isCatchingUp = true;
    operations.invoke("catch-up");
    const known = await awaitFinalMembers(worker, client, crashed);
    if (known !== undefined) operations.ok(client.session.id, known);
    laggingConsumers.delete(worker.number);
    await client.close();
  };
}

/**
 * Waits until the consumer's list is confirmed and has no crashed member. The servers decide how long a
 * session takes to expire. So if time runs out, a confirmed list with crashed members is accepted.
 */
async function awaitFinalMembers(
  { context }: Worker,
  client: RecipeClient<MemberListState, "read">,
  crashed: ReadonlySet<string>,
): Promise<readonly string[] | undefined> {
  let confirmed: readonly string[] | undefined;
  while (!context.stopping) {
    confirmed = await confirmedMembers(client);
    if (confirmed !== undefined && !confirmed.some((member) => crashed.has(member))) break;
    await client.runFor(catchUpPauseMs);
  }
  return confirmed;
}

/** The consumer's list, if a synced read shows the same one. */
async function confirmedMembers(
  client: RecipeClient<MemberListState, "read">,
): Promise<readonly string[] | undefined> {
  if (client.state.phase !== "settled") return undefined;
  const read = await client.session.perform({ op: "getChildren", path: groupPath }, { synced: true });
  // A watch event may have changed the state during the read, so it is looked at again.
  const { state } = client;
  if (read.type !== "ok" || state.phase !== "settled") return undefined;
  const children = read.response.result.children ?? [];
  return children.toSorted().join(" ") === state.members.toSorted().join(" ") ? state.members : undefined;
}
