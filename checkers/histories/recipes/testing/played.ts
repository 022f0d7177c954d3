import * as fc from "fast-check";
import { type Event, HistoryBuilder, type Json, fieldsOf } from "../../../../model/index.ts";

/** A correct recipe with its servers. `dice` are small numbers that make its choices. */
export interface PlayedRecipe {
  ask(client: number, dice: number): readonly [f: string, value: Json];
  /** Lets a call take effect, and returns its response; undefined while it has to wait. */
  apply(client: number, f: string, value: Json, dice: number): Json | undefined;
  /** A response that need not be right. */
  guess(f: string, value: Json, dice: number): Json;
  /** The session of this client ends. */
  lose(client: number, dice: number): void;
  /** Its client has this response, or null for none. */
  end?(client: number, f: string, response: Json): void;
  /** The session and the zxid of the client's last response. */
  evidence?(client: number): Partial<Event>;
  /** True if a call that has not taken effect can still do so after its timeout. */
  readonly mayBeLate?: boolean;
}

export interface Played {
  readonly events: readonly Event[];
  /** False if a response was guessed. */
  readonly isSound: boolean;
}

type Move = readonly [client: number, luck: "none" | "timeout" | "refusal" | "loss" | "guess", dice: number];

const luck = fc.oneof(
  { weight: 6, arbitrary: fc.constant("none" as const) },
  { weight: 1, arbitrary: fc.constantFrom(...(["guess", "timeout", "refusal", "loss", "guess"] as const)) },
);

/** Histories with refusals, retries, timeouts and lost sessions. Each move takes one client a step further. */
export function played(
  recipes: fc.Arbitrary<() => PlayedRecipe>,
  clients: number,
  maxLength: number,
): fc.Arbitrary<Played> {
  const moves = fc.array(fc.tuple(fc.nat(clients - 1), luck, fc.nat(23)), { maxLength, size: "max" });
  return fc.tuple(recipes, moves).map(([make, drawn]) => play(make(), clients, drawn));
}

export function play(recipe: PlayedRecipe, clients: number, moves: Iterable<Move>): Played {
  const history = new HistoryBuilder();
  const processes = [...Array(clients).keys()];
  const running = new Map<number, { f: string; value: Json; response?: Json | undefined }>();
  const late: { f: string; value: Json }[] = [];
  let isSound = true;
  for (const [client, luck, dice] of moves) {
    const [process, call] = [processes[client]!, running.get(client)];
    const end = (response: Json): void => {
      running.delete(client);
      recipe.end?.(client, call!.f, response);
    };
    if (dice % 5 === 4 && late.length > 0) recipe.apply(-1, late[0]!.f, late.shift()!.value, dice);
    if (call === undefined && luck === "loss") {
      // A named process may report without an invocation.
      history.add({ process: "losses", type: "info", f: "lost", value: { process } });
      recipe.lose(client, dice);
    } else if (call === undefined) {
      const [f, value] = recipe.ask(client, dice);
      running.set(client, { f, value });
      history.invoke(process, f, value);
    } else if (luck === "timeout" || luck === "loss") {
      if (recipe.mayBeLate === true && call.response === undefined) late.push(call);
      history.info(process);
      end(null);
      processes[client] = process + clients;
      if (luck === "loss") recipe.lose(client, dice);
    } else if (luck === "guess" || (luck === "refusal" && call.response === undefined)) {
      const response = luck === "guess" ? recipe.guess(call.f, call.value, dice) : false;
      isSound &&= luck === "refusal";
      history.ok(process, response, recipe.evidence?.(client));
      end(response);
    } else {
      const hasResponse = call.response !== undefined;
      call.response ??= recipe.apply(client, call.f, call.value, dice);
      if (call.response === undefined || (!hasResponse && dice % 2 === 0)) continue;
      history.ok(process, call.response, recipe.evidence?.(client));
      end(call.response);
    }
  }
  for (const client of running.keys()) history.info(processes[client]!);
  return { events: history.events, isSound };
}

/** A barrier that keeps the place of a client which tries again, unless its session has ended. */
export function playedBarrier(size: number): PlayedRecipe {
  type Round = { readonly members: Set<number>; readonly staying: Set<number> };
  let waiting = new Set<number>();
  const [rounds, inside] = [new Map<number, Round>(), new Set<number>()];
  return {
    ask: (client) => [inside.has(client) ? "leave" : "enter", { barrier: "b", size }],
    apply(client, f) {
      if (f === "leave") {
        rounds.get(client)?.staying.delete(client);
        return (rounds.get(client)?.staying.size ?? 0) === 0 ? true : undefined;
      }
      if (!rounds.has(client) && waiting.add(client).size === size) {
        const round = { members: waiting, staying: new Set(waiting) };
        for (const member of waiting) rounds.set(member, round);
        waiting = new Set();
      }
      return rounds.has(client) ? true : undefined;
    },
    guess: () => true,
    end(client, f, response) {
      if (response === true && f === "enter") inside.add(client);
      if (response === true && f === "leave") this.lose(client, 0);
    },
    lose(client) {
      rounds.get(client)?.staying.delete(client);
      for (const place of [waiting, rounds, inside]) place.delete(client);
    },
  };
}

/** A group whose servers lag. A client keeps to one name if `names` is 0, and otherwise all share those. */
export function playedGroup(names: number, hasEvidence: boolean): PlayedRecipe {
  const states: ReadonlyMap<string, number>[] = [new Map()];
  const [seen, sessions] = [new Map<number, number>(), new Map<number, number>()];
  const change = (edit: (members: Map<string, number>) => void): number => {
    const members = new Map(states.at(-1));
    edit(members);
    return states.push(members) - 1;
  };
  const isIn = new Set<number>();
  return {
    mayBeLate: true,
    ask(client, dice) {
      if (dice % 3 === 0 || (names === 0 && client % 3 === 2)) return ["members", null];
      if (names > 0) return [dice % 3 === 1 ? "join" : "leave", `m${Math.floor(dice / 3) % names}`];
      return [isIn.delete(client) ? "leave" : (isIn.add(client), "join"), `m${client}`];
    },
    apply(client, f, value, dice) {
      if (f === "join")
        seen.set(
          client,
          change((members) => members.set(value as string, client)),
        );
      if (f === "leave")
        seen.set(
          client,
          change((members) => members.delete(value as string)),
        );
      if (f !== "members") return value;
      const lagging = states.length - 1 - Math.max(0, dice - 15);
      seen.set(client, Math.max(seen.get(client) ?? 0, lagging));
      return [...states[seen.get(client)!]!.keys()];
    },
    guess: (f, value, dice) =>
      f === "members" ? [0, 1, 3].filter((_, at) => dice & (1 << at)).map((at) => `m${at}`) : value,
    lose(client) {
      change((members) => members.forEach((owner, name) => owner === client && members.delete(name)));
      sessions.set(client, (sessions.get(client) ?? 0) + 1);
      for (const known of [seen, isIn]) known.delete(client);
    },
    evidence: (client) =>
      hasEvidence
        ? { session: `0x${client}0${sessions.get(client) ?? 0}`, zxid: 1 + (seen.get(client) ?? 0) }
        : {},
  };
}

/** Two locks, for reading and for writing. Its calls name their owners, and nobody acquires one twice. */
export function playedLocks(): PlayedRecipe {
  const [held, believed] = [
    new Map<number, readonly [string, Json]>(),
    new Map<number, readonly [string, Json]>(),
  ];
  const asked = new Map<number, Json>();
  return {
    ask(client, dice) {
      const [f, value] = believed.get(client) ?? [];
      if (f !== undefined) return [f.replace("acquire", "release"), value!];
      asked.set(client, { lock: dice < 20 ? "a" : "b", owner: client });
      return [dice % 3 === 0 ? "acquire-read" : "acquire-write", asked.get(client)!];
    },
    apply(client, f, value) {
      if (f.startsWith("release")) return held.delete(client) || true;
      const excludes = ([other, [mode, hold]]: [number, readonly [string, Json]]): boolean =>
        other !== client &&
        fieldsOf(hold)["lock"] === fieldsOf(value)["lock"] &&
        [mode, f].includes("acquire-write");
      return held.entries().some(excludes) ? undefined : Boolean(held.set(client, [f, value]));
    },
    guess: () => true,
    end(client, f, response) {
      if (f.startsWith("acquire") && response === true) believed.set(client, [f, asked.get(client)!]);
      else if (response !== false) this.lose(client, 0);
    },
    lose: (client) => [held, believed].forEach((holds) => holds.delete(client)),
  };
}
