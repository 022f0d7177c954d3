import type { Event, Json } from "../../../../model/index.ts";
import { Random } from "../../../../model/random.ts";

/** An operation on an object. Its response is determined when it takes effect. */
export interface PendingCall {
  readonly client: number;
  readonly f: string;
  readonly value: Json;
}

/** An object that works. `fresh` is a number that no earlier call has used. */
export interface SoundObject {
  /** The next request of a client, given its last answered call. */
  ask(
    client: number,
    last: PendingCall | undefined,
    fresh: number,
    random: Random,
  ): Omit<PendingCall, "client">;
  /** Applies the call and returns the response; undefined if the caller has to wait. */
  apply(call: PendingCall): Json | undefined;
  /** True if a call takes effect only while its client waits for the response. */
  readonly isNeverLate?: boolean;
}

interface Running extends PendingCall {
  process: number;
  response: Json | undefined;
}

export interface SoundOptions {
  readonly clients?: number;
  /** The percentage of operations that get no response; half of these take effect later, or never. */
  readonly unanswered?: number;
}

/**
 * A history of a correct object whose operations take effect at random moments. As in Jepsen, a client whose
 * operation was not answered continues as another process.
 */
export function soundHistory(
  object: SoundObject,
  operations: number,
  random: Random,
  { clients = 4, unanswered = 12 }: SoundOptions = {},
): readonly Event[] {
  const events: Event[] = [];
  const running = new Map<number, Running>();
  const late: Running[] = [];
  const last = new Map<number, PendingCall>();
  const processes = Array.from({ length: clients }, (_, client) => client);
  let [time, begun] = [0, 0];
  const add = ({ process, f }: Running, type: Event["type"], value: Json): void => {
    time += random.between(1, 1000) * 1000;
    events.push({ index: events.length, time, process, type, f, value });
  };
  for (let turns = 0; turns < operations * 40 && (begun < operations || running.size > 0); turns++) {
    const delayed = late.length > 0 && random.chance(0.1) ? random.between(0, late.length - 1) : -1;
    if (delayed !== -1 && object.apply(late[delayed] as Running) !== undefined) late.splice(delayed, 1);
    const client = random.between(0, clients - 1);
    const operation = running.get(client);
    if (operation === undefined) {
      if (begun === operations) continue;
      const asked = object.ask(client, last.get(client), ++begun, random);
      const next = { client, process: processes[client]!, ...asked, response: undefined };
      running.set(client, next);
      add(next, "invoke", next.value);
    } else if (random.chance(unanswered / 200)) {
      running.delete(client);
      processes[client] = operation.process + clients;
      if (random.chance(0.7)) add(operation, "info", operation.value);
      if (operation.response === undefined && object.isNeverLate !== true) late.push(operation);
    } else if (operation.response === undefined) operation.response = object.apply(operation);
    else {
      running.delete(client);
      last.set(client, operation);
      add(operation, "ok", operation.response);
    }
  }
  return events;
}
