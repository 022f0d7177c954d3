import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { sized } from "../../../../model/testing/index.ts";
import {
  type Event,
  type Json,
  RequestPreparation,
  type Stat,
  statOf,
  watchesProcess,
  ZnodeTree,
} from "../../../../model/index.ts";
import { readEvents } from "../history/read-events.ts";
import type { ZnodeCall } from "../history/calls.ts";
import { simulatedHistory, stepChoices } from "../testing/simulated-history.ts";
import { checkZookeeper } from "../check.ts";

/*
 * The slow twin of the scan. It tries every unanswered write at every position and nowhere, replays the
 * whole history for each combination, and compares every response. It supports only registers, and at most
 * two unanswered writes.
 */
interface Placed {
  readonly call: ZnodeCall;
  readonly zxid: number;
}

function explainable(events: readonly Event[]): boolean | undefined {
  const { calls } = readEvents(events);
  const answered = calls.filter(
    (call) => call.isAnswered && call.zxid > 0 && (!call.isWrite || call.hasOwnZxid),
  );
  const compared = answered.filter((call) => call.isWrite || call.op === "getData" || call.op === "exists");
  const unanswered = calls.filter((call) => call.outcome === "unknown" && call.isWrite);
  if (unanswered.length > 2) return undefined;
  const zxids = [...new Set(answered.map((call) => call.zxid))];
  const positions = zxids.flatMap((zxid) => [zxid - 0.5]).concat(mentioned(answered));
  const choices = unanswered.map((call) => {
    const above = Math.max(
      0,
      ...answered
        .filter((each) => (each.completion?.index ?? 0) < call.invocation.index)
        .map((each) => each.zxid),
    );
    return [undefined, ...positions.filter((zxid) => zxid > above)].map((zxid) => ({ call, zxid }));
  });
  return combinations(choices).some((chosen) => {
    const placed = chosen.flatMap(({ call, zxid }) => (zxid === undefined ? [] : [{ call, zxid }]));
    return fits(compared, placed) || (placed.length === 2 && fits(compared, placed.toReversed()));
  });
}

/** Zxids that answers show and that no answered write has. */
function mentioned(answered: readonly ZnodeCall[]): number[] {
  const own = new Set(answered.filter((call) => call.hasOwnZxid).map((call) => call.zxid));
  const shown = answered.flatMap((call) => {
    const { stat } = call;
    return stat === undefined ? [] : [stat.mzxid, stat.czxid];
  });
  return [...new Set(shown)].filter((zxid) => !own.has(zxid));
}

function combinations<T>(choices: readonly (readonly T[])[]): T[][] {
  return choices.reduce<T[][]>((all, some) => all.flatMap((list) => some.map((one) => [...list, one])), [[]]);
}

function fits(answered: readonly ZnodeCall[], placed: readonly Placed[]): boolean {
  const tree = new ZnodeTree();
  const preparation = new RequestPreparation(tree, { checkSessions: false });
  const order = [...answered.map((call) => ({ call, zxid: call.zxid })), ...placed];
  order.sort((a, b) => a.zxid - b.zxid || Number(b.call.isWrite) - Number(a.call.isWrite));
  for (const { call, zxid } of order) {
    if (call.isWrite) {
      const request = call.writeRequest;
      const header = { session: call.session, cxid: 0, zxid, timeMs: 0 };
      const body = preparation.prepare(header, request);
      const response = tree.apply(header, body);
      if (response.error !== (call.error ?? null)) return false;
      if (response.error === null && call.stat !== undefined && !isSameStat(response.result.stat!, call.stat))
        return false;
      preparation.onApplied(zxid);
    } else if (!readFits(call, tree, placed)) return false;
  }
  return true;
}

function isSameStat(one: Stat, other: Stat): boolean {
  return (["czxid", "mzxid", "version", "dataLength"] as const).every((field) => one[field] === other[field]);
}

function readFits(call: ZnodeCall, tree: ZnodeTree, placed: readonly Placed[]): boolean {
  const node = tree.node(call.path);
  if (node === undefined) return call.error === "NoNode";
  if (call.error !== undefined) return false;
  const writer = placed.find(({ zxid }) => zxid === node.mzxid);
  if (writer !== undefined && writer.call.invocation.index > (call.completion?.index ?? 0)) return false;
  const stat = call.stat as Stat;
  if (!isSameStat(statOf(node), stat)) return false;
  return call.op !== "getData" || call.data === node.data;
}

/** Changes the content of one response, not its position. */
function withMistake(events: readonly Event[], at: number, kind: number): Event[] {
  const responses = events.filter(
    (event) => event.type === "ok" && ["getData", "exists", "setData"].includes(event.f),
  );
  const chosen = responses[at % Math.max(1, responses.length)];
  return events.map((event) => {
    if (event !== chosen) return event;
    const value = event.value as { readonly [name: string]: Json };
    const stat = value["stat"] as unknown as Stat;
    const version = { ...stat, version: stat.version + (kind === 0 ? 1 : -1) };
    if (kind < 2) return { ...event, value: { ...value, stat: version as unknown as Json } };
    if (event.f !== "getData") return event;
    return { ...event, value: { ...value, data: kind === 2 ? "nobody's" : "0.1" } };
  });
}

describe("the scan and its slow twin", () => {
  test("explain the same histories of registers", async () => {
    let [good, bad] = [0, 0];
    await fc.assert(
      fc.property(stepChoices(60), fc.nat(8), fc.nat(200), (steps, kind, at) => {
        const options = { steps, clients: 3, losses: 60, expiries: 0, registersOnly: true };
        // The twin ignores events.
        const history = simulatedHistory(options).filter(({ process }) => process !== watchesProcess);
        const events = kind < 4 ? withMistake(history, at, kind) : history;
        const expected = explainable(events);
        if (expected === undefined) return;
        const verdicts = checkZookeeper(events).filter(
          ({ name }) => name === "writes-linearizable" || name === "reads-from-snapshot",
        );
        expect(verdicts.every(({ verdict }) => verdict === "holds")).toBe(expected);
        if (expected) good++;
        else bad++;
      }),
      { numRuns: sized(200, 400) },
    );
    expect(Math.min(good, bad)).toBeGreaterThan(sized(10, 20));
  });
});
