import { z } from "zod";
import {
  memberDecisions,
  membersDecisions,
  membershipMistakes,
  type MemberCommand,
  type MembersState,
  type MemberState,
  type RecipeEvent,
} from "../../model/recipes/index.ts";
import { ClientOperations } from "../run/client-operations.ts";
import { RecipeClient } from "../run/recipe-client.ts";
import { workloadChecks } from "./checks.ts";
import { titled } from "./names.ts";
import { count, milliseconds, mistake, probability } from "./options.ts";
import { groupPath, root } from "./paths.ts";
import { make } from "./setup.ts";
import { shared } from "./shared.ts";
import type { Settle, Worker, Workload } from "./workload.ts";

export interface MembershipOptions {
  /** The number of clients that follow the list. All others are members. */
  readonly consumers: number;
  /** The longest time that a member stays or is away, in ms. */
  readonly stayMs: number;
  readonly awayMs: number;
  /** The probability that a member crashes instead of leaving. */
  readonly crash: number;
  readonly mistake: string;
}

/**
 * Group membership: members come and go, and consumers follow the list. At the end, members no longer change until
 * every consumer has a correct list. For that, all ended sessions must have expired.
 */
export const membership: Workload<MembershipOptions> = {
  ...titled("membership"),
  options: z.strictObject({
    consumers: count(2, 1, 1000),
    stayMs: milliseconds(100),
    awayMs: milliseconds(100),
    crash: probability(0.02),
    mistake: mistake("watch-after-read", "persistent-members"),
  }),

  async setup(session) {
    for (const path of [root, groupPath]) await make(session, path, "");
  },

  async work(worker, options) {
    const behind = shared(worker.world, "consumers behind", () => new Set<number>());
    const crashed = shared(worker.world, "crashed members", () => new Set<string>());
    if (worker.number < options.consumers) return consume(worker, options, behind, crashed);
    const member = new Member(worker, options, crashed);
    while (await worker.pace()) await member.comeAndGo();
    return () => member.settle(() => behind.size > 0);
  },

  async read(session) {
    await session.perform({ op: "getChildren", path: groupPath }, { synced: true });
  },

  checks: workloadChecks.membership,
};

/** One client that joins and leaves. After a crash, it uses another name. */
class Member {
  readonly #worker: Worker;
  readonly #options: MembershipOptions;
  /** All names under which a member has crashed. */
  readonly #crashed: Set<string>;
  readonly #operations: ClientOperations;
  #lives = 0;
  #name: string;
  #client: RecipeClient<MemberState, MemberCommand>;

  constructor(worker: Worker, options: MembershipOptions, crashed: Set<string>) {
    this.#worker = worker;
    this.#options = options;
    this.#crashed = crashed;
    this.#operations = new ClientOperations(worker);
    this.#name = this.#nextName();
    this.#client = this.#begin(worker.number);
  }

  async comeAndGo(): Promise<void> {
    const { random, world } = this.#worker;
    await world.sleep(random.between(0, this.#options.awayMs));
    if (this.#client.commands.includes("join")) this.#client.command("join", "");
    if (!(await this.#untilSettled()) || this.#client.state.phase !== "member") return;
    await world.sleep(random.between(0, this.#options.stayMs));
    if (world.stopping || this.#client.state.phase !== "member") return;
    if (random.chance(this.#options.crash)) {
      this.#operations.tell("gone", this.#name);
      this.#crashed.add(this.#name);
      this.#client.crash();
      this.#name = this.#nextName();
      this.#client = this.#begin(this.#client.session.process);
      return;
    }
    this.#client.command("leave", "");
    await this.#untilSettled();
  }

  /** Does not change while a consumer has an old list. */
  async settle(isSomebodyBehind: () => boolean): Promise<void> {
    await this.#untilSettled();
    while (isSomebodyBehind() && !this.#worker.world.stopping) await this.#client.run(() => false, 100);
    this.#operations.tell("gone", this.#name);
    await this.#client.close();
  }

  #untilSettled(): Promise<boolean> {
    return this.#client.run(({ phase }) => phase === "member" || phase === "outside");
  }

  #nextName(): string {
    return `${this.#worker.number}.${this.#lives++}`;
  }

  #begin(process: number): RecipeClient<MemberState, MemberCommand> {
    const client = new RecipeClient<MemberState, MemberCommand>(this.#worker, {
      decisions: memberDecisions(groupPath, this.#name, this.#options.mistake !== "persistent-members"),
      onDecision: (state, before, event) => this.#note(client.session.id, state, before, event),
      process,
    });
    return client;
  }

  #note(session: string | undefined, state: MemberState, before: MemberState, event: RecipeEvent): void {
    if (state.phase === before.phase) return;
    const operations = this.#operations;
    if (state.phase === "joining") operations.invoke("join", this.#name);
    else if (state.phase === "leaving") operations.invoke("leave", this.#name);
    else if (event.type === "answer") operations.ok(session);
    else {
      if (operations.open !== undefined) operations.info("the session expired");
      operations.tell("gone", this.#name);
    }
  }
}

/** One client that follows the list of members. */
async function consume(
  worker: Worker,
  options: MembershipOptions,
  behind: Set<number>,
  crashed: ReadonlySet<string>,
): Promise<Settle> {
  const operations = new ClientOperations(worker);
  const recipe = membersDecisions(groupPath);
  let isCatchingUp = false;
  const client = new RecipeClient(worker, {
    decisions: options.mistake === "watch-after-read" ? membershipMistakes.watchesLate(recipe) : recipe,
    onDecision: (state: MembersState) => {
      if (isCatchingUp) return;
      if (state.phase === "reading" && operations.open === undefined) operations.invoke("members");
      if (state.phase === "settled" && operations.open !== undefined)
        operations.ok(client.session.id, state.members);
    },
  });
  client.command("read", "");
  while (!worker.world.stopping) await client.run(() => false);
  behind.add(worker.number);
  return async () => {
    const { world } = worker;
    await client.run(({ phase }) => phase === "settled");
    if (operations.open !== undefined) operations.info("time is up");
    isCatchingUp = true;
    operations.invoke("catch-up");
    // The servers decide how long a session takes to expire. If time runs out, a list with expired members is
    // accepted.
    let known: readonly string[] | undefined;
    while (!world.stopping) {
      known = await rightList(client);
      if (known?.some((member) => crashed.has(member)) === false) break;
      await client.run(() => false, 100);
    }
    if (known !== undefined) operations.ok(client.session.id, known);
    behind.delete(worker.number);
    await client.close();
  };
}

/** The consumer's list, if a synced read shows the same one. */
async function rightList(client: RecipeClient<MembersState, "read">): Promise<readonly string[] | undefined> {
  if (client.state.phase !== "settled") return undefined;
  const read = await client.session.perform({ op: "getChildren", path: groupPath }, { synced: true });
  const { state } = client;
  if (read.type !== "ok" || state.phase !== "settled") return undefined;
  const children = read.answer.result.children ?? [];
  return children.toSorted().join(" ") === state.members.toSorted().join(" ") ? state.members : undefined;
}
