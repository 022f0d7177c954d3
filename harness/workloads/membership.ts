import {
  type Verdict,
  checkCurrentMembers,
  checkFinalMembers,
  checkMembership,
} from "../../checkers/index.ts";
import type { Json, Event } from "../../model/index.ts";
import {
  memberDecisions,
  membersDecisions,
  membershipMistakes,
  type MemberCommand,
  type MembersState,
  type MemberState,
  type RecipeEvent,
  clientOfProgram,
  programOf,
} from "../../model/recipes/index.ts";
import { ClientOperations } from "../clients/client-operations.ts";
import { createIfAbsent } from "../clients/create-if-absent.ts";
import { RecipeClient } from "../clients/recipe-client.ts";
import type { Worker } from "../clients/worker.ts";
import { membershipTask } from "../programs/membership-task.ts";
import { progress } from "./checks.ts";
import { count, milliseconds, probability } from "./options.ts";
import { type Settle, type Workload, root, type Check } from "./workload.ts";

const groupPath = `${root}/members`;

export interface MembershipOptions {
  /** The number of clients that follow the list. All others are members. */
  readonly consumers: number;
  /** The longest time that a member stays or is away, in ms. */
  readonly stayMs: number;
  readonly awayMs: number;
  /** The probability that a member crashes instead of leaving. */
  readonly crash: number;
}

/** The lists that consumers saw, and the final one. */
const members: Check = {
  name: "membership",
  run: (history) => [...checkMembership(history), checkFinalMembers(history)],
};

/** The pause between two looks of a client in the final phase. */
const catchUpPauseMs = 100;

function checkPrograms(events: readonly Event[]): readonly Verdict[] {
  const { system, sessionMs = 0 } = programOf(events) ?? {};
  // Our clients ask a server for each list. Other programs may keep a copy, which can be stale.
  const current = system === undefined ? [] : [checkCurrentMembers(events, sessionMs)];
  return [...current, ...checkMembership(events), checkFinalMembers(membersGone(events))];
}

/** Records which member disappeared with a killed program, in the form that `checkFinalMembers` expects. */
function membersGone(events: readonly Event[]): readonly Event[] {
  const members = new Map<Event["process"], Json>();
  return events.map((event) => {
    const { process, type, f, value } = event;
    if (type === "invoke" && f === "join") members.set(process, value);
    const client = clientOfProgram(process);
    if (client === undefined || f !== "killed" || !members.has(client)) return event;
    return { ...event, f: "gone", value: members.get(client) ?? null };
  });
}

/**
 * Group membership: members come and go, and consumers follow the list. At the end, members no longer change
 * until every consumer has a correct list. For that, all ended sessions must have expired.
 */
export const membership: Workload<MembershipOptions> = {
  name: "membership",
  summary: "the recipe's group: members join, leave and crash, consumers keep the list with a watch",
  options: {
    consumers: count(2, 1, 1000),
    stayMs: milliseconds(100),
    awayMs: milliseconds(100),
    crash: probability(0.02),
  },
  variants: ["watch-after-read", "persistent-members"],

  async setup(session) {
    for (const path of [root, groupPath]) await createIfAbsent(session, path, "");
  },

  async work(worker, options) {
    const laggingConsumers = worker.context.shared("consumers behind", () => new Set<number>());
    const crashed = worker.context.shared("crashed members", () => new Set<string>());
    if (worker.number < options.consumers) return consume(worker, laggingConsumers, crashed);
    const member = new Member(worker, options, crashed);
    while (await worker.pace()) await member.joinAndLeave();
    return () => member.settle(() => laggingConsumers.size > 0);
  },

  async read(session) {
    await session.perform({ op: "getChildren", path: groupPath }, { synced: true });
  },

  functions: ["join", "leave", "members", "catch-up"],
  checks: [members, progress],
  programs: {
    task: membershipTask,
    functions: ["join", "leave", "members", "catch-up"],
    check: { name: "membership", run: checkPrograms },
  },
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
    this.#client = this.#createClient(worker.number);
  }

  async joinAndLeave(): Promise<void> {
    const { random, context } = this.#worker;
    await context.sleep(random.between(0, this.#options.awayMs));
    if (this.#client.commands.includes("join")) this.#client.command("join", "");
    if (!(await this.#untilSettled()) || this.#client.state.phase !== "member") return;
    await context.sleep(random.between(0, this.#options.stayMs));
    if (context.stopping || this.#client.state.phase !== "member") return;
    if (random.chance(this.#options.crash)) {
      this.#operations.tell("gone", this.#name);
      this.#crashed.add(this.#name);
      this.#client.crash();
      this.#name = this.#nextName();
      this.#client = this.#createClient(this.#client.session.process);
      return;
    }
    this.#client.command("leave", "");
    await this.#untilSettled();
  }

  /** The final phase: the member stays as it is until every consumer has caught up, and then closes. */
  async settle(isSomebodyBehind: () => boolean): Promise<void> {
    await this.#untilSettled();
    while (isSomebodyBehind() && !this.#worker.context.stopping) await this.#client.runFor(catchUpPauseMs);
    this.#operations.tell("gone", this.#name);
    await this.#client.close();
  }

  #untilSettled(): Promise<boolean> {
    return this.#client.run(({ phase }) => phase === "member" || phase === "outside");
  }

  #nextName(): string {
    return `${this.#worker.number}.${this.#lives++}`;
  }

  #createClient(process: number): RecipeClient<MemberState, MemberCommand> {
    const client = new RecipeClient<MemberState, MemberCommand>(this.#worker, {
      decisions: memberDecisions(groupPath, this.#name, this.#worker.variant !== "persistent-members"),
      onDecision: (state, before, event) => this.#recordTransition(client.session.id, state, before, event),
      process,
    });
    return client;
  }

  /** A join or a leave begins with its phase, and ends with a response or with the expiry of the session. */
  #recordTransition(
    session: string | undefined,
    state: MemberState,
    before: MemberState,
    event: RecipeEvent,
  ): void {
    if (state.phase === before.phase) return;
    const operations = this.#operations;
    if (state.phase === "joining") operations.invoke("join", this.#name);
    else if (state.phase === "leaving") operations.invoke("leave", this.#name);
    else if (event.type === "response") operations.ok(session);
    else {
      if (operations.open !== undefined) operations.info("the session expired");
      operations.tell("gone", this.#name);
    }
  }
}

/** One client that follows the list of members. */
async function consume(
  worker: Worker,
  laggingConsumers: Set<number>,
  crashed: ReadonlySet<string>,
): Promise<Settle> {
  const operations = new ClientOperations(worker);
  const recipe = membersDecisions(groupPath);
  let isCatchingUp = false;
  const client = new RecipeClient(worker, {
    decisions: worker.variant === "watch-after-read" ? membershipMistakes.watchesLate(recipe) : recipe,
    onDecision: (state: MembersState) => {
      if (isCatchingUp) return;
      if (state.phase === "reading" && operations.open === undefined) operations.invoke("members");
      if (state.phase === "settled" && operations.open !== undefined)
        operations.ok(client.session.id, state.members);
    },
  });
  client.command("read", "");
  while (!worker.context.stopping) await client.runFor(Infinity);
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
  client: RecipeClient<MembersState, "read">,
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
  client: RecipeClient<MembersState, "read">,
): Promise<readonly string[] | undefined> {
  if (client.state.phase !== "settled") return undefined;
  const read = await client.session.perform({ op: "getChildren", path: groupPath }, { synced: true });
  const { state } = client;
  if (read.type !== "ok" || state.phase !== "settled") return undefined;
  const children = read.response.result.children ?? [];
  return children.toSorted().join(" ") === state.members.toSorted().join(" ") ? state.members : undefined;
}
