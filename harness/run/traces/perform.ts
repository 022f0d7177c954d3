import { type Client, type Event, parentPath } from "../../../model/index.ts";
import {
  formatTokens,
  guardPath,
  settlingDraft,
  type TraceMove,
  type TraceScript,
} from "../../../model/recipes/index.ts";
import { root } from "../../workloads/workload.ts";
import { TraceClient, type TraceClientContext } from "./trace-client.ts";
import { ModelService, type TraceService } from "./trace-service.ts";
import { OffScript, SteppedSession, type HighWaterMark } from "./stepped-session.ts";

/** How long the servers get to send something more, when the model says that nothing is left to happen. */
const restMs = 1000;

/**
 * The clients keep their numbers, from c1. The worker c0 creates the first znodes, and plays the guarded
 * resource.
 */
export function workersOf({ recipe }: TraceScript): number {
  return recipe.participants.all.members.length + 1;
}

/**
 * The history of a script in the model. Throws if the sequential model of znodes disagrees with the recipes'
 * service.
 */
export async function modelHistory(script: TraceScript): Promise<readonly Event[]> {
  const service = new ModelService();
  const obstacle = await performScript(script, service);
  if (obstacle !== undefined) throw new Error(`the model of znodes cannot follow this path: ${obstacle}`);
  return service.events;
}

/**
 * Makes a script's moves, one at a time. If the servers do not follow, it stops, and records and returns the
 * reason. The sessions stay open, as in the last state of the model.
 */
export async function performScript(script: TraceScript, service: TraceService): Promise<string | undefined> {
  const runner = new ScriptRunner(script, service);
  try {
    await runner.begin();
    for (const move of script.moves) await runner.make(move);
    await runner.finish();
    return undefined;
  } catch (error) {
    if (!(error instanceof OffScript)) throw error;
    service.record({ process: "run", type: "info", f: "off-script", value: error.message });
    return error.message;
  } finally {
    runner.disconnect();
  }
}

/** Gives each move of a script to its client, and holds what the clients share. */
class ScriptRunner implements TraceClientContext {
  readonly service: TraceService;
  readonly role: TraceClientContext["role"];
  readonly czxids = new Map<number, number>();
  readonly #script: TraceScript;
  readonly #traceClients = new Map<Client, TraceClient>();
  readonly #sessions: SteppedSession[] = [];
  readonly #highWaterMark: HighWaterMark = { zxid: 0 };
  readonly #setupSession: SteppedSession;
  /** How many process numbers each worker has used. */
  readonly #processes: number[];
  /** The fencing tokens that the guarded resource has accepted, in order. */
  readonly #tokens: number[] = [];

  constructor(script: TraceScript, service: TraceService) {
    const { participants, role } = script.recipe;
    this.service = service;
    this.role = role;
    this.#script = script;
    this.#processes = Array.from({ length: workersOf(script) }, () => 0);
    this.#setupSession = this.newSession(0);
    for (const [index, client] of participants.all.members.entries())
      this.#traceClients.set(client, new TraceClient(this, index + 1, participants.decisions(client)));
  }

  /** An election or a lock uses the paths of its workload. Any other recipe's znodes go below `root`. */
  readonly realPath = (path: string): string => {
    if (this.role === undefined) return root + path;
    const { model: parentInModel, workload: parentInWorkload } = this.role.paths;
    return parentInWorkload + path.slice(parentInModel.length);
  };

  newSession(worker: number): SteppedSession {
    const { servers } = this.service;
    // A worker takes a new process number for each session, and after each request without a reply. As in
    // `RunContext.successor`, the number modulo `stride` is the worker: with a stride of 4, c1 uses 1, 5, 9.
    const stride = workersOf(this.#script) + 1;
    const nextProcess = (): number => worker + stride * this.#processes[worker]!++;
    // c1 uses s1, and so on. c0 gets the last server.
    const server = servers.at((worker - 1) % servers.length)!;
    const session = new SteppedSession(this.service, server, nextProcess, this.#highWaterMark);
    this.#sessions.push(session);
    return session;
  }

  async begin(): Promise<void> {
    const paths = [...this.#script.paths.map(this.realPath), ...(this.role?.resource ? [guardPath] : [])];
    for (const path of new Set(paths.flatMap(withAncestors)))
      await this.#setupSession.perform({ op: "create", path, data: "", mode: "persistent" });
    for (const traceClient of this.#traceClients.values()) await traceClient.openSession();
  }

  make(move: TraceMove): Promise<unknown> {
    const traceClient = this.#traceClients.get(move.client)!;
    switch (move.do) {
      case "learn":
        return traceClient.learn(move.event);
      case "serve":
        return traceClient.serve();
      case "reconnect":
        return traceClient.session.connect();
      case "end-session":
        return traceClient.endSession(move.session);
      case "write-resource":
        return this.#writeResource(move.token);
    }
  }

  /**
   * Appends a fencing token to the guarded znode, which stands for the resource that the role protects. The
   * resource is outside of ZooKeeper, so the model says which writes it accepts.
   */
  #writeResource(modelToken: number): Promise<unknown> {
    // Each earlier write has added one token, and has raised the znode's version by one.
    const version = this.#tokens.length;
    // A token that is one of the model's czxids becomes the real czxid. Any other token stays as it is.
    this.#tokens.push(this.czxids.get(modelToken) ?? modelToken);
    const data = formatTokens(this.#tokens);
    return this.#setupSession.perform({ op: "setData", path: guardPath, data, version });
  }

  /** Collects the watch events that are still on their way. */
  async finish(): Promise<void> {
    const { endsAtRest } = this.#script;
    if (endsAtRest) {
      this.service.record(settlingDraft("settling"));
      await this.service.sleep(restMs);
    }
    for (const session of this.#sessions) await session.catchUp();
    if (endsAtRest) this.service.record(settlingDraft("settled"));
  }

  disconnect(): void {
    for (const session of this.#sessions) session.disconnect("closed");
  }
}

function withAncestors(path: string): readonly string[] {
  return path === "/" ? [] : [...withAncestors(parentPath(path)), path];
}
