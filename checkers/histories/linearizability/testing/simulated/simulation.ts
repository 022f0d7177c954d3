import type { Json, Random } from "../../../../../model/index.ts";
import type { ModelCall, Effect, TrueModel, Request, Setup, TrueCall, TrueHistory } from "./truth.ts";

/** Chooses what the clients ask. */
export interface ClientWorkload {
  next(client: number): Request;
  /** Tells it what a client has learned. */
  ended?(call: TrueCall): void;
}

/** What a server knows when it executes a call. */
export interface Situation<State> {
  readonly model: TrueModel<State>;
  readonly call: ModelCall;
  readonly state: State;
  /** The object's states so far, oldest first. */
  readonly past: readonly State[];
  readonly random: Random;
}

export interface Execution<State> extends Effect<State> {
  readonly isRefused?: boolean;
}

/** What a broken server does in place of the right thing; undefined if this call gives it no occasion. */
export type Breakage<State> = (situation: Situation<State>) => Execution<State> | undefined;

export interface System<State> {
  model(setup: Setup): TrueModel<State>;
  workload(setup: Setup, random: Random): ClientWorkload;
  /** Chooses a result where the model allows several. */
  choose?(situation: Situation<State>): Json | undefined;
  readonly breakages: Readonly<Record<string, Breakage<State>>>;
}

interface Sent {
  readonly call: Omit<TrueCall, "end" | "isRefused">;
  response?: Pick<TrueCall, "result" | "isRefused">;
}

interface Client {
  readonly id: number;
  process: number;
  restarts: number;
  open?: Sent | undefined;
}

/** Runs concurrent clients against one server, which executes each call at one moment after it was sent. */
export function simulate<State>(
  system: System<State>,
  breakage: Breakage<State> | undefined,
  setup: Setup,
  random: Random,
): TrueHistory {
  const execute = startServer(system, breakage, setup, random.fork("server"));
  const workload = system.workload(setup, random.fork("workload"));
  const length = random.between(8, 16);
  const timeoutRate = random.pick([0, 0, 0.08, 0.2]);
  const restartsAfterTimeout = random.chance(0.75);

  const clients = Array.from({ length: setup.clients }, (_, id): Client => ({
    id,
    process: id,
    restarts: 0,
  }));
  const calls: TrueCall[] = [];
  const delayed: Sent[] = [];
  let processes = clients.length;
  let sent = 0;

  function end(client: Client, call: TrueCall): void {
    client.open = undefined;
    calls.push(call);
    workload.ended?.(call);
    if (call.timedOut && restartsAfterTimeout) {
      client.process = processes++;
      client.restarts++;
    }
  }

  // A call takes three steps of its client: it is sent, executed and answered.
  for (let tick = 0; calls.length < length; tick++) {
    if (delayed.length > 0 && random.chance(0.15)) execute(delayed.shift()!.call);
    const client = random.pick(clients.filter(({ open }) => open !== undefined || sent < length));
    const { id, process, restarts, open } = client;
    if (open === undefined) {
      const timedOut = random.chance(timeoutRate);
      client.open = { call: { ...workload.next(id), client: id, process, restarts, timedOut, start: tick } };
      sent++;
    } else if (open.call.timedOut) {
      const fate = random.weighted({ executed: 2, delayed: 1, dropped: 1 });
      if (fate === "executed") execute(open.call);
      if (fate === "delayed") delayed.push(open);
      end(client, { ...open.call, isRefused: false, end: tick });
    } else if (open.response === undefined) open.response = execute(open.call);
    else end(client, { ...open.call, ...open.response, end: tick });
  }
  return { ...setup, calls };
}

function startServer<State>(
  system: System<State>,
  breakage: Breakage<State> | undefined,
  setup: Setup,
  random: Random,
): (call: ModelCall) => NonNullable<Sent["response"]> {
  const model = system.model(setup);
  const objects = Array.from({ length: setup.objects }, () => [model.initial]);
  const overloadRate = random.pick([0, 0.05, 0.15]);
  const breakageRate = random.pick([0.3, 0.6, 1]);

  function correctly(situation: Situation<State>): Execution<State> {
    const { state, call } = situation;
    const refusal = { state, isRefused: true };
    if (random.chance(overloadRate)) return refusal;
    return model.apply(state, { ...call, result: system.choose?.(situation) }) ?? refusal;
  }

  return (call) => {
    const past = objects[call.object]!;
    const situation = { model, call, state: past.at(-1)!, past, random };
    const broken = random.chance(breakageRate) ? breakage?.(situation) : undefined;
    const { state, result, isRefused = false } = broken ?? correctly(situation);
    past.push(state);
    return { result, isRefused };
  };
}
