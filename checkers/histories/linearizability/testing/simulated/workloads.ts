import type { Json, Random } from "../../../../../model/index.ts";
import { isAcquire } from "./lock-models.ts";
import type { ClientWorkload } from "./simulation.ts";
import { type Request, type Setup, queries } from "./truth.ts";

/** Clients that call functions with these weights, and may send a write again that was not acknowledged. */
export function dataWorkload(
  weights: Readonly<Record<string, number>>,
  setup: Setup,
  random: Random,
): ClientWorkload {
  const retryRate = random.pick([0, 0, 0.8]);
  const retries = new Map<number, Request>();
  const written: Json[] = [];

  function newValue(): Json {
    const values = {
      distinct: written.length + 1,
      few: random.below(5),
      words: `${random.pick(["a", "m", "x"])}${written.length}`,
      booleans: random.chance(0.5),
    };
    written.push(values[setup.values]);
    return values[setup.values];
  }

  function argumentOf(f: string): Json {
    const recent = (): Json => (written.length > 0 ? random.pick(written.slice(-3)) : newValue());
    if (f === "cas") return [recent(), newValue()];
    if (f === "contains" || f === "remove") return recent();
    return queries.has(f) ? null : newValue();
  }

  return {
    next(client) {
      const retry = retries.get(client);
      retries.delete(client);
      if (retry !== undefined) return retry;
      const f = random.weighted(weights);
      return { f, object: random.below(setup.objects), argument: argumentOf(f) };
    },
    ended({ client, f, object, argument, isRefused, timedOut }) {
      if ((isRefused || timedOut) && random.chance(retryRate)) retries.set(client, { f, object, argument });
    },
  };
}

export interface LockHabits {
  /** The endings of `acquire` and `release`, such as `-read`. */
  readonly modes: readonly string[];
  /** How often a client that holds a lock acquires it again. */
  readonly nestingRate: number;
}

/** Clients that acquire and release. Some release even after a refusal, as in Jepsen's tests of locks. */
export function lockWorkload(
  { modes, nestingRate }: LockHabits,
  setup: Setup,
  random: Random,
): ClientWorkload {
  const hasLeases = setup.ownerLifetime === "lease";
  const releasesAfterRefusal = random.chance(0.4);
  const retryRate = random.pick([0, 0.5]);
  const clients = Array.from({ length: setup.clients }, (_, owner) => ({
    owner,
    /** The acquires that it still has to release, the latest last. */
    held: [] as Request[],
    retry: undefined as Request | undefined,
  }));
  let owners = clients.length;

  return {
    next(id) {
      const client = clients[id]!;
      const { retry, held } = client;
      client.retry = undefined;
      if (retry !== undefined) return retry;

      const latest = held.at(-1);
      if (latest !== undefined && !hasLeases && random.chance(nestingRate)) return latest;
      if (latest !== undefined) return { ...held.pop()!, f: latest.f.replace("acquire", "release") };

      const reconnects = setup.ownerLifetime === "session" && random.chance(0.15);
      if (reconnects || hasLeases || setup.ownerLifetime === "token") client.owner = owners++;
      const f = `acquire${random.pick(modes)}`;
      return { f, object: random.below(setup.objects), argument: null, owner: client.owner };
    },
    ended({ client: id, f, object, argument, owner, isRefused, timedOut }) {
      const client = clients[id]!;
      const request = { f, object, argument, owner: owner! };
      if (hasLeases && isAcquire(request) && (isRefused || timedOut)) return;
      if (timedOut && random.chance(retryRate)) client.retry = request;
      else if (isAcquire(request) && (!isRefused || releasesAfterRefusal)) client.held.push(request);
      else if (isRefused && !isAcquire(request) && random.chance(retryRate)) client.retry = request;
    },
  };
}
