import { checkBarriers } from "../../checkers/index.ts";
import {
  changed,
  doubleBarrierModel,
  participantDecisions,
  type ParticipantCommand,
  type BarrierVariant,
  type ParticipantState,
  type RecipeEvent,
  byCopy,
} from "../../model/recipes/index.ts";
import { ClientOperations } from "../clients/client-operations.ts";
import { createIfAbsent, existsAfter } from "../clients/create-if-absent.ts";
import { RecipeClient } from "../clients/recipe-client.ts";
import type { Worker } from "../clients/worker.ts";
import { barrierTask } from "./programs/barrier-task.ts";
import { progress } from "./checks.ts";
import { count, milliseconds, probability } from "./options.ts";
import { type BuiltInWorkload, root, type Check } from "./workload.ts";

/*
 * A *double barrier* lets a group of clients begin their work together, and end it together. Each barrier is
 * used once, so a group passes a series of them. A client's *round* is its position in that series.
 *
 * A state machine from model/recipes chooses a client's requests, and a `RecipeClient` sends them. This file
 * gives the commands, and records the operations in the history. These phases matter here:
 *
 *     outside --"enter"--> ... --> working --"leave"--> ... --> done
 *
 * A client ends as "expelled" instead if its session has expired and the others continue without it.
 */

const barrierPrefix = `${root}/barrier-`;

export interface DoubleBarrierOptions {
  /** The number of groups. Each has its own barriers. */
  readonly keys: number;
  /** The longest time that a participant works between entering and leaving, in ms. */
  readonly workMs: number;
  /** The probability that a participant crashes while it works. */
  readonly crash: number;
}

/** A client keeps its name after a timeout, and a new copy of a program continues no call of the old one. */
const ownClients = { keepsProcessNames: true };

const barriers: Check = { name: "double-barrier", run: (history) => checkBarriers(history, ownClients) };

/**
 * Double barriers, one after the other: all clients of a group enter, work and leave. A client that loses its
 * session after others have begun, or that crashes while it works, continues with the next barrier. The
 * others do not wait for it.
 */
export const doubleBarrier: BuiltInWorkload<DoubleBarrierOptions> = {
  name: "double-barrier",
  summary: "the recipe's double barriers, one after the other: all enter, work, and leave together",
  options: {
    keys: count(2, 1, 1000),
    workMs: milliseconds(30),
    crash: probability(0.01),
  },
  recipe: doubleBarrierModel,
  variants: Object.keys(doubleBarrierModel.variants!),

  async setup(session) {
    await createIfAbsent(session, root, "");
  },

  async work(worker, options) {
    const { workers } = worker.context.options;
    const group = worker.number % options.keys;
    // The number of workers whose remainder is `group`.
    const size = Math.floor((workers - 1 - group) / options.keys) + 1;
    const rounds = worker.context.shared(`rounds ${group}`, () => new Map<number, number>());
    const participant = new Participant(worker, options, { name: `${barrierPrefix}${group}`, size, rounds });
    while (await worker.pace()) await participant.passBarrier(options);
    return () => participant.settle();
  },

  async read(session, _server, { keys }) {
    for (let key = 0; key < keys; key++)
      await session.perform(
        { op: "exists", path: `${barrierPrefix}${key}-0` },
        { synced: true, final: true },
      );
  },

  functions: ["enter", "leave"],
  checks: [barriers, progress],
  programs: {
    task: barrierTask,
    functions: ["enter", "leave"],
    check: { name: "double-barrier", run: (history) => checkBarriers(byCopy(history), ownClients) },
  },
};

interface Group {
  /** The prefix of its barriers' paths. */
  readonly name: string;
  readonly size: number;
  /** The current round of each participant, by its worker's number. The whole group shares this map. */
  readonly rounds: Map<number, number>;
}

type ParticipantClient = RecipeClient<ParticipantState, ParticipantCommand>;

/** True if the recipe does nothing more by itself: the participant is inside the barrier, or past it. */
function isAtRest(state: ParticipantState): boolean {
  return state.phase === "working" || isOver(state);
}

function isOver({ phase }: ParticipantState): boolean {
  return phase === "done" || phase === "expelled";
}

/** One client that goes from barrier to barrier. */
class Participant {
  readonly #worker: Worker;
  readonly #options: DoubleBarrierOptions;
  readonly #group: Group;
  readonly #operations: ClientOperations;
  /** The client for the current barrier; undefined between two barriers. */
  #client: ParticipantClient | undefined;
  /** The number of the current barrier. */
  #round = 0;
  /** The process number in the history, which each client takes over from the previous one. */
  #process: number;

  constructor(worker: Worker, options: DoubleBarrierOptions, group: Group) {
    this.#worker = worker;
    this.#options = options;
    this.#group = group;
    this.#operations = new ClientOperations(worker);
    this.#process = worker.number;
    group.rounds.set(worker.number, 0);
  }

  /** Continues with its current barrier, or with the next one if it has passed this one. */
  async passBarrier({ crash }: Pick<DoubleBarrierOptions, "crash">): Promise<void> {
    const { random, context } = this.#worker;
    const client = (this.#client ??= this.#createClient());
    if (client.state.phase === "outside") {
      if (!(await this.#makeBarrier(client))) return;
      client.command("enter");
    }

    while (await client.run(isAtRest)) {
      if (isOver(client.state)) break;
      await context.sleep(random.between(0, this.#options.workMs));
      // Its session may have expired while it worked.
      if (client.state.phase !== "working") continue;
      if (!context.stopping && random.chance(crash)) {
        this.#operations.recordEvent("lost", this.#path);
        client.crash();
        return this.#nextRound(client);
      }
      client.command("leave");
    }

    // If the run has stopped in the middle of the barrier, the final phase continues from here.
    if (!isOver(client.state)) return;
    await client.close();
    this.#nextRound(client);
  }

  /**
   * Continues until everyone in its group has passed the last barrier that anyone has reached, and one more.
   */
  async settle(): Promise<void> {
    // All participants must compute the same `last`, because a barrier opens only for the whole group. They
    // do, because no round changes between the end of the work and the start of the final phase.
    const last = Math.max(...this.#group.rounds.values()) + 1;
    while (this.#round <= last && !this.#worker.context.stopping) await this.passBarrier({ crash: 0 });
    await this.#client?.close();
  }

  get #path(): string {
    return `${this.#group.name}-${this.#round}`;
  }

  /** Goes to the next barrier with a new session. */
  #nextRound(client: ParticipantClient): void {
    this.#process = client.session.process;
    this.#client = undefined;
    this.#group.rounds.set(this.#worker.number, ++this.#round);
  }

  /** Creates the barrier, unless another client has. Returns false if the run ends first. */
  async #makeBarrier({ session }: ParticipantClient): Promise<boolean> {
    while (!this.#worker.context.stopping) {
      const creation = await session.perform({
        op: "create",
        path: this.#path,
        data: "",
        mode: "persistent",
      });
      if (existsAfter(creation)) return true;
    }
    return false;
  }

  #createClient(): ParticipantClient {
    const { number } = this.#worker;
    const recipe = participantDecisions(this.#path, `${number}`, this.#group.size);
    const changes: BarrierVariant = this.#worker.changes;
    const client = new RecipeClient<ParticipantState, ParticipantCommand>(this.#worker, {
      decisions: changed(recipe, changes),
      onDecision: (state, before, event) => this.#recordTransition(client.session.id, state, before, event),
      process: this.#process,
    });
    return client;
  }

  /** A command begins the operation `enter` or `leave`, and a change of phase ends it. */
  #recordTransition(
    session: string | undefined,
    state: ParticipantState,
    before: ParticipantState,
    event: RecipeEvent,
  ): void {
    const operations = this.#operations;
    if (event.type === "command" && event.command === "enter")
      return operations.invoke("enter", { barrier: this.#path, size: this.#group.size });
    if (event.type === "command" && event.command === "leave")
      return operations.invoke("leave", this.#path, session);
    if (state.phase === before.phase) return;
    if (state.phase === "working" && operations.open === "enter") operations.ok(session);
    else if (state.phase === "done" && operations.open === "leave") operations.ok(session);
    else if (state.phase === "expelled" && operations.open !== undefined)
      operations.info("the session expired");
    // It has stopped working without the command "leave", which was handled above.
    else if (before.phase === "working") operations.recordEvent("lost", this.#path);
  }
}
