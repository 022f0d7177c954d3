import type { Recording, TrueCall } from "./recorder.ts";

/* Decides a group by its definition: it tries every order of its calls and of the ends of its sessions. */

/** Something that takes effect at one point of the order. */
interface Step {
  /** Absent for the end of a session. */
  readonly call?: TrueCall;
  readonly session: string;
  /** The joins that it undoes. */
  readonly undoes: readonly TrueCall[];
  /** The calls that must come before it, besides those that have ended before it begins. */
  readonly follows: readonly TrueCall[];
  readonly begin: number;
  /** Infinity if it need not happen. */
  readonly end: number;
}

/** Whether the true sessions have seen a correct group, given when they have truly ended. */
export function isGroupLegal({ calls, losses }: Recording): boolean {
  const effective = withEffect(calls);
  const ends = losses.map(({ session, at }): Step => {
    const writes = effective.filter((call) => call.session === session && call.f !== "members");
    return { session, undoes: writes, follows: writes.filter(isAnswered), begin: at, end: at };
  });
  return hasOrder([...effective.map((call) => stepOf(call, call.session)), ...ends]);
}

/**
 * Whether any correct group can have left the same history. This uses only what the history shows. Members go one
 * by one. A loss that is not reported comes after the last response to its session.
 */
export function hasLegalGroupReading({ calls, losses, spelling }: Recording): boolean {
  const effective = withEffect(calls);
  const reportsOf = ({ process }: TrueCall) => losses.filter(({ reported }) => reported.includes(process));
  const sessionOf = (call: TrueCall): string =>
    spelling.hasSessions
      ? call.session
      : `${call.process} ${reportsOf(call).filter(({ noticedAt }) => noticedAt <= call.begin).length}`;

  const ends = effective
    .filter(({ f }) => f === "join")
    .map((join): Step => {
      const own = effective.filter((call) => sessionOf(call) === sessionOf(join));
      // Without sessions, a second join shows that the first one was lost.
      const next = own.find(({ name, begin }) => name === join.name && begin > join.begin);
      const until = !spelling.hasSessions && next?.f === "join" ? next.begin : Infinity;
      const isReported = reportsOf(join).some(({ session }) => session === join.session);
      const signs = own.filter((call) => isAnswered(call) && call.begin < until);
      const follows = isReported ? signs.filter(({ f }) => f !== "members") : signs;
      return { session: sessionOf(join), undoes: [join], follows, begin: join.begin, end: Infinity };
    });
  return hasOrder([...effective.map((call) => stepOf(call, sessionOf(call))), ...ends]);
}

function isAnswered({ outcome }: TrueCall): boolean {
  return outcome === "ok";
}

function withEffect(calls: readonly TrueCall[]): TrueCall[] {
  return calls.filter((call) => (call.f === "members" ? isAnswered(call) : call.outcome !== "failed"));
}

function stepOf(call: TrueCall, session: string): Step {
  return {
    call,
    session,
    undoes: [],
    follows: [],
    begin: call.begin,
    end: isAnswered(call) ? call.end : Infinity,
  };
}

/** A list may be stale, so it follows only the earlier calls of its own session. */
function precedes(first: Step, second: Step): boolean {
  if (first.call !== undefined && second.follows.includes(first.call)) return true;
  if (second.call?.f === "members" && (first.call === undefined || first.session !== second.session))
    return false;
  return first.end < second.begin;
}

interface World {
  /** Each with its join. */
  readonly members: ReadonlyMap<string, TrueCall>;
  /** The last zxid that a response has shown, and whether the group has changed since. */
  readonly zxid: number;
  readonly hasChanged: boolean;
}

function hasOrder(steps: readonly Step[]): boolean {
  const failed = new Set<string>();
  const search = (left: readonly Step[], world: World): boolean => {
    if (left.every(({ end }) => end === Infinity)) return true;
    const joins = [...world.members.values()].map(({ begin }) => begin).sort((a, b) => a - b);
    const key = JSON.stringify([
      left.map((step) => steps.indexOf(step)),
      joins,
      world.zxid,
      world.hasChanged,
    ]);
    if (failed.has(key)) return false;
    failed.add(key);
    return left.some((step) => {
      const next = left.some((other) => precedes(other, step)) ? undefined : after(world, step);
      // A write cannot happen after the end of its session.
      const rest = left.filter((other) => other !== step && !step.undoes.includes(other.call!));
      return next !== undefined && search(rest, next);
    });
  };
  return search(steps, { members: new Map(), zxid: 0, hasChanged: false });
}

/** Undefined if the step is impossible. */
function after(world: World, { call, undoes, end }: Step): World | undefined {
  const members = new Map([...world.members].filter(([, join]) => !undoes.includes(join)));
  // An end that need not happen is of no use unless it removes somebody.
  if (call === undefined && end === Infinity && members.size === world.members.size) return undefined;
  if (call?.f === "join") members.set(call.name, call);
  if (call?.f === "leave") members.delete(call.name);
  if (call?.f === "members") {
    const listed = call.result as readonly string[];
    if (listed.length !== members.size || !listed.every((name) => members.has(name))) return undefined;
  }

  if (call?.zxid === undefined)
    return { members, zxid: world.zxid, hasChanged: world.hasChanged || members.size !== world.members.size };
  const showsSameState = call.f === "members" && call.zxid === world.zxid && !world.hasChanged;
  return call.zxid > world.zxid || showsSameState
    ? { members, zxid: call.zxid, hasChanged: false }
    : undefined;
}
