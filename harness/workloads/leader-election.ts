import { checkClaimedTokens, checkHerd, checkHolders, checkLeadership } from "../../checkers/index.ts";
import {
  acceptToken,
  candidateClaim,
  candidateDecisions,
  candidatesPath,
  electionRoot,
  formatTokens,
  guardPath,
  changed,
  leaderElectionModel,
  type ElectionVariant,
  electionTurns,
  noHerd,
  oneLeader,
  parseTokens,
  type CandidateCommand,
  type CandidateState,
  type Guard,
} from "../../model/recipes/index.ts";
import { ClientOperations } from "../clients/client-operations.ts";
import { createIfAbsent } from "../clients/create-if-absent.ts";
import { RecipeClient } from "../clients/recipe-client.ts";
import type { Worker } from "../clients/worker.ts";
import { oneAtATime } from "./programs/one-at-a-time.ts";
import { turns, writesLinearizable } from "./checks.ts";
import { count, milliseconds, probability } from "./options.ts";
import { type BuiltInWorkload, type Check, root, anyVersion } from "./workload.ts";

/*
 * Clients compete to be the leader of an application. A state machine from model/recipes chooses a client's
 * requests, and a `RecipeClient` sends them. This file gives the commands. One *candidacy* has these phases:
 *
 *     out --"join"--> ... --> leading --"resign"--> leaving --> out
 *
 * A leader may stall, lose its session, and still write afterwards. So each leader has a *fencing token*, a
 * number greater than its predecessor's, and appends it to the *guarded znode*, which stands for the resource
 * that leaders use. A former leader's late write to that znode must fail.
 *
 * If a third-party program is tested, its copies are the candidates. `programs` has their task and checks.
 */

export interface LeaderElectionOptions {
  /** The longest time that a leader leads before it resigns or crashes, in ms. */
  readonly leadMs: number;
  /** The longest pause between two candidacies, in ms. */
  readonly restMs: number;
  /** The probability that a leader stalls until its session has expired, instead of resigning. */
  readonly crash: number;
  /** The probability that a candidate does not wait for its turn, and closes its session. */
  readonly quit: number;
}

/** One client leads at a time, there is one lowest candidate at each zxid, and fencing tokens increase. */
const leadership: Check = {
  name: "leadership",
  run: (history) => checkLeadership(history),
};

// A departure wakes nobody unless a client happens to wait behind it.
const wakesOne: Check = {
  name: noHerd.name,
  optional: [noHerd.name],
  run: (history) => checkHerd(history, () => true),
};

/**
 * The leader election recipe, in which each candidate watches the one before it. Clients join, lead, resign
 * and crash. They run the same state machine that the model explores (model/recipes/leader-election).
 */
export const leaderElection: BuiltInWorkload<LeaderElectionOptions> = {
  name: "leader-election",
  summary:
    "the predecessor-watch recipe: join, lead, resign, crash; leaders append fencing tokens to a guarded znode",
  options: {
    leadMs: count(150, 1, 3_600_000),
    restMs: milliseconds(100),
    crash: probability(0.05),
    quit: probability(0.1),
  },
  recipe: leaderElectionModel,
  variants: Object.keys(leaderElectionModel.variants!),

  async setup(session) {
    for (const path of [root, electionRoot, candidatesPath, guardPath])
      await createIfAbsent(session, path, "");
  },

  async work(worker, options) {
    const candidate = new Candidate(worker);
    while (await worker.pace()) await candidate.runCandidacy(options);
    return async () => {
      // It finishes its candidacy, and leads once more.
      for (let turn = 0; turn < 2; turn++) await candidate.runCandidacy(undisturbed);
      await candidate.close();
    };
  },

  async read(session) {
    await session.perform({ op: "getData", path: guardPath }, { synced: true, final: true });
    // Candidates of crashed clients may not have expired yet, so this list is not a final read.
    await session.perform({ op: "getChildren", path: candidatesPath }, { synced: true });
  },

  functions: ["lead"],
  checks: [leadership, wakesOne, turns(electionTurns), writesLinearizable((path) => path === guardPath)],
  programs: {
    task: oneAtATime("lead", "leave"),
    functions: ["lead", "leave"],
    progress: turns(electionTurns),
    check: {
      name: oneLeader.name,
      // A program need not show tokens.
      optional: ["fencing-tokens"],
      run: (history) => [checkHolders(history, oneLeader), checkClaimedTokens(history)],
    },
  },
};

const undisturbed: LeaderElectionOptions = { leadMs: 1, restMs: 0, crash: 0, quit: 0 };

const appendAttemptsMax = 20;

/** How long a leader stalls, in session timeouts. Its successor has written by then. */
const stallTimeouts = 2;

type Leading = Extract<CandidateState, { phase: "leading" }>;

/** The guarded znode's new data, and the version that it replaces. */
type GuardedWrite = { readonly data: string; readonly version: number };

/** One client that stands for election repeatedly. */
class Candidate {
  readonly #worker: Worker;
  readonly #client: RecipeClient<CandidateState, CandidateCommand>;
  readonly #operations: ClientOperations;
  readonly #guard: Guard;

  constructor(worker: Worker) {
    const changes: ElectionVariant = worker.changes;
    this.#worker = worker;
    this.#guard = changes.guard ?? "resource";
    this.#operations = new ClientOperations(worker);
    this.#client = new RecipeClient(worker, {
      decisions: changed(candidateDecisions(candidatesPath), changes),
      claimIn: candidateClaim,
      onDecision: (state) => this.#recordTransition(state),
    });
  }

  /**
   * One candidacy, from joining to leaving. It may lead several times, because a leader that loses its
   * connection steps back and checks again. If its patience ends before its turn comes, it closes its
   * session.
   */
  async runCandidacy(options: LeaderElectionOptions): Promise<void> {
    const { random, context } = this.#worker;
    await context.sleep(random.between(0, options.restMs));
    if (this.#client.commands.includes("join")) this.#client.command("join", random.hex(16));
    const patienceMs = random.chance(options.quit) ? random.between(1, options.leadMs) : Infinity;

    const leadsOrIsOut = ({ phase }: CandidateState): boolean => phase === "leading" || phase === "out";
    while (await this.#client.run(leadsOrIsOut, patienceMs)) {
      const { state } = this.#client;
      if (state.phase !== "leading" || context.stopping) return;
      await this.#lead(state, options);
    }

    // Either the run or the candidate's patience has ended.
    if (context.stopping) return;
    if (this.#operations.open !== undefined) this.#operations.fail("it did not wait any longer");
    await this.close();
  }

  close(): Promise<void> {
    return this.#client.close();
  }

  /** Leads until it resigns, stalls, is deposed, or no longer believes that it leads. */
  async #lead(leading: Leading, { leadMs, crash }: LeaderElectionOptions): Promise<void> {
    const { random, context } = this.#worker;
    // The recipe keeps the same state object for as long as this leadership lasts.
    const isOver = (state: CandidateState): boolean => state !== leading;
    const acknowledgedWrite = await this.#append(leading);
    const hasEndedEarly = await this.#client.run(isOver, random.between(1, leadMs));
    if (hasEndedEarly) return;
    if (!context.stopping && random.chance(crash)) await this.#stall(acknowledgedWrite);
    else if (this.#client.commands.includes("resign")) this.#client.command("resign");
    // A candidate that cannot resign leads until something else ends that.
    else await this.#client.run(isOver);
  }

  /**
   * Imitates a leader that pauses until its session has expired, and then writes as if it still led. The late
   * write expects the version that the leader's previous `write` produced. So ZooKeeper refuses the late
   * write if a successor has changed the guarded znode in between.
   */
  async #stall(write: GuardedWrite | undefined): Promise<void> {
    const { context } = this.#worker;
    this.#client.crash();
    await this.#client.runFor(stallTimeouts * context.options.sessionTimeoutMs);
    if (write !== undefined) await this.#write({ ...write, version: write.version + 1 });
  }

  /** Appends the token to the guarded znode. Returns the write, if it was acknowledged. */
  async #append(leading: Leading): Promise<GuardedWrite | undefined> {
    for (let attempt = 0; attempt < appendAttemptsMax && this.#client.state === leading; attempt++) {
      const read = await this.#client.session.perform({ op: "getData", path: guardPath });
      if (read.type !== "ok") continue;
      const { data, stat } = read.response.result;
      const tokens = acceptToken(parseTokens(data ?? null) ?? [], leading.token);
      // There is nothing to write if the znode has this token already, or that of a later leader.
      if (tokens === "accepted" || tokens === "deposed") return undefined;
      const write = { data: formatTokens(tokens), version: stat?.version ?? anyVersion };
      if (await this.#write(write)) return write;
    }
    return undefined;
  }

  async #write({ data, version }: GuardedWrite): Promise<boolean> {
    // In a variant whose resource does not guard itself, the write is unconditional.
    if (this.#guard !== "resource") this.#worker.context.hasDeparted = true;
    const expected = this.#guard === "resource" ? version : anyVersion;
    const { type } = await this.#client.session.perform({
      op: "setData",
      path: guardPath,
      data,
      version: expected,
    });
    return type === "ok";
  }

  /** Records the operation `lead`, which begins when the candidate starts to wait, and ends when it leads. */
  #recordTransition({ phase }: CandidateState): void {
    const operations = this.#operations;
    if (operations.open === undefined) {
      const isWaiting = !["leading", "leaving", "out"].includes(phase);
      if (isWaiting) operations.invoke("lead");
      return;
    }

    if (phase === "leading") operations.ok(this.#client.session.id);
    else if (phase === "out") operations.info("the session expired");
  }
}
