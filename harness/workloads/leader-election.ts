import { checkHolders, checkLeadership } from "../../checkers/index.ts";
import type { Zxid } from "../../model/index.ts";
import {
  acceptToken,
  candidateDecisions,
  candidatesPath,
  electionRoot,
  formatTokens,
  guardPath,
  leadershipDraft,
  parseTokens,
  type CandidateCommand,
  type CandidateState,
  type RecipeEvent,
  type StepReason,
} from "../../model/recipes/index.ts";
import { createIfAbsent } from "../clients/create-if-absent.ts";
import { RecipeClient } from "../clients/recipe-client.ts";
import type { Worker } from "../clients/worker.ts";
import { oneAtATime } from "../subjects/one-at-a-time.ts";
import { writesLinearizable } from "./checks.ts";
import { count, milliseconds, probability } from "./options.ts";
import { type Workload, type Check, root } from "./workload.ts";

export interface LeaderElectionOptions {
  /** The longest time that a leader leads before it resigns or crashes, in ms. */
  readonly leadMs: number;
  /** The longest pause between two candidacies, in ms. */
  readonly restMs: number;
  /** The probability that a leader crashes instead of resigning. */
  readonly crash: number;
}

/** There is one lowest candidate at each zxid, and fencing tokens increase. Overlapping leaderships are classified. */
const leadership: Check = {
  name: "leadership",
  run: (history) => checkLeadership(history),
};

/**
 * The leader election recipe, in which each candidate watches the one before it. Clients join, lead, resign and
 * crash. The recipe's pure functions, which the model also explores, decide what to do on each event
 * (model/recipes/leader-election). As in the model, a new leader first writes its fencing token to the resource that
 * it guards. It appends the token to a znode, by a versioned write.
 */
export const leaderElection: Workload<LeaderElectionOptions> = {
  name: "leader-election",
  summary:
    "the predecessor-watch recipe: join, lead, resign, crash; leaders append fencing tokens to a guarded znode",
  options: {
    leadMs: count(150, 1, 3_600_000),
    restMs: milliseconds(100),
    crash: probability(0.05),
  },

  async setup(session) {
    for (const path of [root, electionRoot, candidatesPath, guardPath])
      await createIfAbsent(session, path, "");
  },

  async work(worker, options) {
    const candidate = new Candidate(worker, options);
    while (await worker.pace()) await candidate.standOnce();
    await candidate.close();
  },

  async read(session) {
    await session.perform({ op: "getData", path: guardPath }, { synced: true, final: true });
    // Candidates of crashed clients may not have expired yet, so this list is not a final read.
    await session.perform({ op: "getChildren", path: candidatesPath }, { synced: true });
  },

  checks: [leadership, writesLinearizable((path) => path === guardPath)],
  programs: {
    task: oneAtATime("lead", "leave"),
    functions: ["lead", "leave"],
    check: { name: "one-holder", run: checkHolders },
  },
};

/** The longest delay before a leader notices that it has lost the leadership. */
const sliceMs = 20;

const appendAttemptsMax = 20;

interface Belief {
  readonly candidate: string;
  readonly token: Zxid;
  readonly session: string;
}

type Leading = Extract<CandidateState, { phase: "leading" }>;

/** One client that stands for election repeatedly. */
class Candidate {
  readonly #worker: Worker;
  readonly #options: LeaderElectionOptions;
  readonly #client: RecipeClient<CandidateState, CandidateCommand>;
  #belief: Belief | undefined;

  constructor(worker: Worker, options: LeaderElectionOptions) {
    this.#worker = worker;
    this.#options = options;
    this.#client = new RecipeClient(worker, {
      decisions: candidateDecisions(candidatesPath),
      onDecision: ({ phase }, _, event) => {
        if (phase !== "leading") this.#stopBelieving(reasonOf(event));
      },
    });
  }

  /** One candidacy, from joining to leaving. */
  async standOnce(): Promise<void> {
    const { random, context } = this.#worker;
    await context.sleep(random.between(0, this.#options.restMs));
    if (this.#client.commands.includes("join")) this.#client.command("join", random.hex(16));
    while (await this.#client.run(({ phase }) => phase === "leading" || phase === "out")) {
      const { state } = this.#client;
      if (state.phase !== "leading") return;
      await this.#lead(state);
    }
  }

  async close(): Promise<void> {
    this.#stopBelieving("resigned");
    await this.#client.close();
  }

  /** Leads until it resigns, crashes, is deposed, or no longer believes that it leads. */
  async #lead(leading: Leading): Promise<void> {
    const { random, context } = this.#worker;
    const isAccepted = await this.#append(leading);
    if (this.#client.state !== leading) return;
    if (isAccepted) {
      this.#believe(leading);
      const untilNs = context.cluster.clock.now() + 1e6 * random.between(1, this.#options.leadMs);
      while (this.#believing && !context.stopping && context.cluster.clock.now() < untilNs)
        await context.sleep(sliceMs);
      if (this.#client.state !== leading) return;
      if (!context.stopping && random.chance(this.#options.crash)) {
        this.#stopBelieving("crashed");
        this.#client.crash();
        return;
      }
    }
    this.#client.command("resign", "");
  }

  /** Appends the token to the guarded znode. Returns false if there was a later leader, or if that is unknown. */
  async #append(leading: Leading): Promise<boolean> {
    const { session } = this.#client;
    for (let attempt = 0; attempt < appendAttemptsMax && this.#client.state === leading; attempt++) {
      const read = await session.perform({ op: "getData", path: guardPath });
      if (read.type !== "ok") continue;
      const { data, stat } = read.answer.result;
      const accepted = acceptToken(parseTokens(data ?? null) ?? [], leading.token);
      if (typeof accepted === "string") return accepted === "accepted";
      const version = stat?.version ?? -1;
      const write = await session.perform({
        op: "setData",
        path: guardPath,
        data: formatTokens(accepted),
        version,
      });
      if (write.type === "ok") return true;
    }
    return false;
  }

  /** A getter, because the value can change while an operation is awaited. */
  get #believing(): boolean {
    return this.#belief !== undefined;
  }

  #believe({ node, token }: Leading): void {
    const { session } = this.#client;
    if (session.id === undefined) return;
    this.#belief = { candidate: `${candidatesPath}/${node}`, token, session: session.id };
    this.#worker.context.record(leadershipDraft({ f: "lead", process: session.process, ...this.#belief }));
  }

  #stopBelieving(reason: StepReason): void {
    const belief = this.#belief;
    if (belief === undefined) return;
    this.#belief = undefined;
    this.#worker.context.record(
      leadershipDraft({ f: "step", process: this.#client.session.process, ...belief, reason }),
    );
  }
}

/** The reason why a leader no longer leads. */
function reasonOf({ type }: RecipeEvent): StepReason {
  return type === "expired" || type === "disconnected" ? type : "resigned";
}
