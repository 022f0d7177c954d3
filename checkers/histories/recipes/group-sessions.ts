import { firstAtLeast, searchIndex } from "../../../model/ascending.ts";
import type { Event } from "../../../model/index.ts";
import { type MemberCall, lossOf } from "./group-calls.ts";
import type { Sessions } from "./sessions.ts";

/*
 * Adds to the calls of a group what their sessions and zxids say: the orders that they must keep, and a possible
 * loss for each join. A loss is a `leave` that need not happen:
 *
 *     |- join a -|   |- join b -|   |- members -|
 *                               |---- loss of a ...      after the session's last write
 *                                               |--- ... after its last response
 */

/** The last call after which a session may be lost, although the history does not show that. */
export type LastSign = "write" | "response";

type Orders = Record<string, readonly [from: number, to: number]>;

/** The last answered calls of a session. */
type Life = { [sign in LastSign]?: MemberCall };

export class GroupSessions {
  readonly #calls: readonly MemberCall[];
  readonly #sessions: Sessions;
  /** For each call: the name of its session's order. */
  readonly #names: readonly string[];
  readonly #lives = new Map<string, Life>();
  /** For each call: the part of its session's life until its process next joins under the same name again. */
  readonly #parts: readonly Life[];
  /** The answered calls that have a zxid, by their returns, and the highest zxid up to each. */
  readonly #byReturn: readonly MemberCall[];
  readonly #highest: readonly number[];
  readonly #sortedZxids: Float64Array;

  /** `calls` are in the order of their invocations. */
  constructor(calls: readonly MemberCall[], sessions: Sessions) {
    this.#calls = calls;
    this.#sessions = sessions;
    this.#names = sessionNames(calls, sessions);
    for (const [at, call] of calls.entries()) extend(this.#lives.getOrInsert(this.#names[at]!, {}), call);
    this.#parts = partsOfLives(calls, this.#names);
    this.#byReturn = calls.filter((call) => zxidOf(call) > 0).sort((a, b) => a.return - b.return);
    let highest = 0;
    this.#highest = this.#byReturn.map((call) => (highest = Math.max(highest, zxidOf(call))));
    this.#sortedZxids = Float64Array.from(this.#byReturn, zxidOf).sort();
  }

  callsWithLosses(lastSign: LastSign): MemberCall[] {
    const nexts = nextWrites(this.#calls);
    const ordered = this.#calls.map((call, at) => {
      const orders = call.return < Infinity ? this.#ordersOfAnswered(at) : this.#afterZxids(call.call, 0);
      return { ...call, argument: { orders, ...call.argument } };
    });
    const losses = this.#calls.flatMap(
      ({ f }, at) => (f === "join" && this.#loss(at, nexts[at], lastSign)) || [],
    );
    return [...ordered, ...losses];
  }

  #ordersOfAnswered(at: number): Orders {
    const call = this.#calls[at]!;
    const orders: Orders = {};
    orders[this.#names[at]!] = [call.operation.invocation.index, call.return];
    if (zxidOf(call) === 0) return orders;
    // A list shows the write with its own zxid.
    const rank = this.#rankOfWrite(zxidOf(call)) + Number(call.f === "members");
    orders["zxid"] = [rank, rank];
    return orders;
  }

  /** A write without a response has a zxid above the given one, and above those that were known when it began. */
  #afterZxids(begin: number, given: number): Orders {
    const known = this.#highest[searchIndex(this.#byReturn, (other) => other.return > begin) - 1] ?? 0;
    const zxid = Math.max(known, given);
    return zxid === 0 ? {} : { zxid: [this.#rankOfWrite(zxid) + 2, Infinity] };
  }

  #rankOfWrite(zxid: number): number {
    return 2 * firstAtLeast(this.#sortedZxids, zxid);
  }

  /** The loss of a join; undefined if its session has undone it. `next` is its process's next write of that member. */
  #loss(at: number, next: MemberCall | undefined, lastSign: LastSign): MemberCall | undefined {
    const join = this.#calls[at]!;
    const { invocation, completion = invocation } = join.operation;
    // Who joins again without a session has had a new one, in which any of its writes since may have been.
    const joinsAgain = next?.f === "join" && completion.session === undefined;
    const { response } = joinsAgain ? this.#parts[at]! : this.#lives.get(this.#names[at]!)!;
    const write = joinsAgain ? undefined : this.#lives.get(this.#names[at]!)!.write;
    const { from, shownAt } = this.#sessions.lossOf(completion, join.call, next?.return ?? Infinity);
    const isSilent = shownAt === Infinity;

    const livedUntil = Math.max(from, write?.call ?? from);
    // A join without a response may come after that leave.
    const isUndone = join.return < Infinity && next?.f === "leave" && next.return < Infinity;
    if (isUndone && livedUntil >= next.call) return undefined;

    const last = isSilent && lastSign === "response" ? response : write;
    const loss = lossOf(join, Math.max(livedUntil, last?.operation.invocation.index ?? livedUntil));
    const orders = this.#afterZxids(loss.call, Math.max(zxidOf(join), last === undefined ? 0 : zxidOf(last)));
    // It follows its own join anyway.
    if (last !== undefined && last !== join) orders[this.#names[at]!] = [last.return + 1, Infinity];
    const lastAnswered = isSilent ? response?.operation : undefined;
    return { ...loss, argument: { ...loss.argument, orders }, isSilent, lastAnswered };
  }
}

/** 0 if it has none. */
function zxidOf({ operation: { completion } }: MemberCall): number {
  return completion?.type === "ok" ? (completion.zxid ?? 0) : 0;
}

function sessionOf({ operation: { invocation, completion } }: MemberCall): string | undefined {
  return completion?.session ?? invocation.session;
}

/** Without a session, a process is one until it reports a loss. */
function sessionNames(calls: readonly MemberCall[], sessions: Sessions): string[] {
  const unnamed = new Map<Event["process"], string[]>();
  return calls.map((call) => {
    const session = sessionOf(call);
    if (session !== undefined) return `session ${session}`;
    const { process, invocation } = call.operation;
    const losses = sessions.reportsBefore(invocation);
    return (unnamed.getOrInsert(process, [])[losses] ??= `session ${JSON.stringify([process, losses])}`);
  });
}

function extend(life: Life, call: MemberCall): void {
  if (call.return === Infinity) return;
  if (call.return > (life.response?.return ?? -Infinity)) life.response = call;
  if (call.f !== "members") life.write = call;
}

function partsOfLives(calls: readonly MemberCall[], names: readonly string[]): Life[] {
  const current = new Map<string, { readonly part: Life; readonly joined: Set<string | undefined> }>();
  return calls.map((call, at) => {
    const { f, argument } = call;
    const name = names[at]!;
    if (f === "join" && current.get(name)?.joined.has(argument.member)) current.delete(name);
    const { part, joined } = current.getOrInsertComputed(name, () => ({ part: {}, joined: new Set() }));
    if (f === "join") joined.add(argument.member);
    if (f === "leave") joined.delete(argument.member);
    extend(part, call);
    return part;
  });
}

/** For each write: the next one of the same process and member. */
function nextWrites(calls: readonly MemberCall[]): (MemberCall | undefined)[] {
  const byProcess = new Map<Event["process"], Map<string | undefined, MemberCall>>();
  const nexts: (MemberCall | undefined)[] = calls.map(() => undefined);
  for (let at = calls.length - 1; at >= 0; at--) {
    const { operation, argument } = calls[at]!;
    const own = byProcess.getOrInsertComputed(operation.process, () => new Map());
    nexts[at] = own.get(argument.member);
    own.set(argument.member, calls[at]!);
  }
  return nexts;
}
