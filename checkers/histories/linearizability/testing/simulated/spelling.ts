import { type Event, HistoryBuilder, type Json, type Random } from "../../../../../model/index.ts";
import type { LinearizabilityOptions } from "../../linearizable.ts";
import type { TrueCall, TrueHistory } from "./truth.ts";

export type TrueReading = NonNullable<LinearizabilityOptions["reading"]>;
export type Fields = Readonly<Record<string, Json>>;

/** An event's value, and the fields beside it. */
export interface Written {
  readonly value: Json;
  readonly beside?: Fields;
}

/** How one tool writes its calls. */
export interface Spelling {
  /** What was drawn, for the message of a failure. */
  readonly choices: object;
  /** What a user who knows the tool would state. */
  readonly reading: TrueReading;
  invocation(call: TrueCall): Written;
  /** Undefined if the tool writes the type `fail`. */
  response(call: TrueCall): Written | undefined;
  /** The call without what this spelling never writes down. */
  shown(call: TrueCall): TrueCall;
}

export interface Numbering {
  /** Jepsen adds the number of clients at each restart. Others take the next free number. */
  readonly restart: "jepsen" | "next";
  readonly first: number;
  readonly prefix: string;
}

export function drawNumbering(random: Random): Numbering {
  const restart = random.weighted({ jepsen: 3, next: 1 });
  const prefix = random.chance(0.8) ? "" : random.pick(["client-", "worker-", "c"]);
  return { restart, prefix, first: prefix === "" && restart === "jepsen" ? 0 : random.below(2) };
}

/** The events that a tool records for a true history. */
export function spell(history: TrueHistory, spelling: Spelling, numbering: Numbering): readonly Event[] {
  const moments = history.calls.flatMap((call) => [
    { call, tick: call.start },
    { call, tick: call.end },
  ]);
  const builder = new HistoryBuilder();
  for (const { call, tick } of moments.toSorted((one, other) => one.tick - other.tick)) {
    const { type, value, beside } = eventAt(tick, call, spelling);
    const process = processName(call, history.clients, numbering);
    builder.at(tick).add({ process, type, f: call.f, value, ...beside });
  }
  return builder.events;
}

function eventAt(tick: number, call: TrueCall, spelling: Spelling): Written & Pick<Event, "type"> {
  const invocation = spelling.invocation(call);
  if (tick === call.start) return { type: "invoke", ...invocation };
  if (call.timedOut) return { type: "info", ...invocation };
  const response = spelling.response(call);
  return response === undefined ? { type: "fail", ...invocation } : { type: "ok", ...response };
}

function processName(
  call: TrueCall,
  clients: number,
  { restart, first, prefix }: Numbering,
): number | string {
  const number = first + (restart === "jepsen" ? call.client + clients * call.restarts : call.process);
  return prefix === "" ? number : `${prefix}${number}`;
}

/** The server that a client talks to. It is in many histories, and means nothing to their verdicts. */
export function nodeOf({ client }: TrueCall): string {
  return `n${(client % 3) + 1}`;
}
