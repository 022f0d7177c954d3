import {
  type Verdict,
  checkCurrentMembers,
  checkFinalMembers,
  checkMembership,
} from "../../checkers/index.ts";
import type { Json, Event } from "../../model/index.ts";
import {
  changed,
  memberDecisions,
  membershipModel,
  type MembershipVariant,
  type MemberCommand,
  type MemberState,
  type RecipeEvent,
  clientOfProgram,
  programOf,
} from "../../model/recipes/index.ts";
import { ClientOperations } from "../clients/client-operations.ts";
import { createIfAbsent } from "../clients/create-if-absent.ts";
import { RecipeClient } from "../clients/recipe-client.ts";
import type { Worker } from "../clients/worker.ts";
import { membershipTask } from "./programs/membership-task.ts";
import { progress } from "./checks.ts";
import { catchUpPauseMs, consume, groupPath } from "./membership-consumer.ts";
import { count, milliseconds, probability } from "./options.ts";
import { type BuiltInWorkload, root, type Check } from "./workload.ts";

/*
 * Clients have one of two roles. A *member* joins a group by creating an ephemeral znode, and later leaves or
 * crashes. A *consumer* watches the list of members (membership-consumer.ts). The event "gone" tells the
 * checks that a member has ended without leaving.
 *
 * A state machine from model/recipes chooses a member's requests, and a `RecipeClient` sends them:
 *
 *     outside --"join"--> joining --> member --"leave"--> leaving --> outside
 *
 * If a third-party program is tested, its copies are the clients, and `checkPrograms` checks their history.
 */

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

function checkPrograms(events: readonly Event[]): readonly Verdict[] {
  const { system, sessionMs = 0 } = programOf(events) ?? {};
  // If a system other than ZooKeeper is tested, the programs are our own. They ask a server for each list, so
  // their lists must be current. A user's program may answer from a cache, so its lists may be stale.
  const current = system === undefined ? [] : [checkCurrentMembers(events, sessionMs)];
  return [...current, ...checkMembership(events), checkFinalMembers(membersGone(events))];
}

/** Records which member disappeared with a killed program, in the form that `checkFinalMembers` expects. */
function membersGone(events: readonly Event[]): readonly Event[] {
  // For each client: the name under which it last tried to join. Even an unanswered join may have happened.
  const members = new Map<Event["process"], Json>();
  return events.map((event) => {
    const { process, type, f, value } = event;
    if (type === "invoke" && f === "join") members.set(process, value);
    const client = clientOfProgram(process);
    if (client === undefined || f !== "killed") return event;
    if (!members.has(client)) return event;
    return { ...event, f: "gone", value: members.get(client) ?? null };
  });
}

/**
 * Group membership: members come and go, and consumers follow the list. At the end, members no longer change
 * until every consumer has a correct list. For that, all ended sessions must have expired.
 */
export const membership: BuiltInWorkload<MembershipOptions> = {
  name: "membership",
  summary: "the recipe's group: members join, leave and crash, consumers keep the list with a watch",
  options: {
    consumers: count(2, 1, 1000),
    stayMs: milliseconds(100),
    awayMs: milliseconds(100),
    crash: probability(0.02),
  },
  recipe: membershipModel,
  variants: Object.keys(membershipModel.variants!),

  async setup(session) {
    for (const path of [root, groupPath]) await createIfAbsent(session, path, "");
  },

  async work(worker, options) {
    const laggingConsumers = worker.context.shared("consumers behind", () => new Set<number>());
    const crashed = worker.context.shared("crashed members", () => new Set<string>());
    // Consumers of a group without members would test nothing.
    const consumers = Math.min(options.consumers, Math.max(1, worker.context.options.workers - 1));
    if (worker.number < consumers) return consume(worker, laggingConsumers, crashed);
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
  readonly #crashedNames: Set<string>;
  readonly #operations: ClientOperations;
  #lives = 0;
  #name: string;
  #client: RecipeClient<MemberState, MemberCommand>;

  constructor(worker: Worker, options: MembershipOptions, crashed: Set<string>) {
    this.#worker = worker;
    this.#options = options;
    this.#crashedNames = crashed;
    this.#operations = new ClientOperations(worker);
    this.#name = this.#nextName();
    this.#client = this.#createClient(worker.number);
  }

  async joinAndLeave(): Promise<void> {
    const { random, context } = this.#worker;
    await context.sleep(random.between(0, this.#options.awayMs));
    if (this.#client.commands.includes("join")) this.#client.command("join");
    const hasFinished = await this.#finishJoinOrLeave();
    if (!hasFinished || this.#client.state.phase !== "member") return;

    await context.sleep(random.between(0, this.#options.stayMs));
    if (context.stopping || this.#client.state.phase !== "member") return;

    if (random.chance(this.#options.crash)) return this.#crash();
    this.#client.command("leave");
    await this.#finishJoinOrLeave();
  }

  #crash(): void {
    this.#operations.recordEvent("gone", this.#name);
    this.#crashedNames.add(this.#name);
    this.#client.crash();
    // The old znode stays until its session expires, so the member returns under a new name.
    this.#name = this.#nextName();
    this.#client = this.#createClient(this.#client.session.process);
  }

  /** The final phase: the member stays as it is until every consumer has caught up, and then closes. */
  async settle(isSomebodyBehind: () => boolean): Promise<void> {
    await this.#finishJoinOrLeave();
    while (isSomebodyBehind() && !this.#worker.context.stopping) await this.#client.runFor(catchUpPauseMs);
    this.#operations.recordEvent("gone", this.#name);
    await this.#client.close();
  }

  #finishJoinOrLeave(): Promise<boolean> {
    return this.#client.run(({ phase }) => phase === "member" || phase === "outside");
  }

  #nextName(): string {
    return `${this.#worker.number}.${this.#lives++}`;
  }

  #createClient(process: number): RecipeClient<MemberState, MemberCommand> {
    const { member }: MembershipVariant = this.#worker.changes;
    const client = new RecipeClient<MemberState, MemberCommand>(this.#worker, {
      decisions: changed(memberDecisions(groupPath, this.#name), member),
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
      operations.recordEvent("gone", this.#name);
    }
  }
}
