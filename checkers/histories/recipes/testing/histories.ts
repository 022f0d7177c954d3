import * as fc from "fast-check";
import {
  candidatesPath,
  guardPath,
  claimDraft,
  clientSessionDraft,
} from "../../../../model/recipes/index.ts";
import {
  type Event,
  HistoryBuilder,
  isWrite,
  type Json,
  RequestPreparation,
  type WriteRequest,
  type ZnodeResponse,
  znodeCompletion,
  znodeInvocation,
  type ZnodeRequest,
  ZnodeServer,
} from "../../../../model/index.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";

/** The outcome of the named verdict, or that it is vacuous. */
export function outcome(verdicts: readonly Verdict[], name: string): string {
  const found = verdicts.find((verdict) => verdict.name === name);
  if (found === undefined) throw new Error(`no verdict ${name}`);
  return found.vacuous === true ? "vacuous" : found.verdict;
}

/** What a process does next: a call, and how it ends. */
export interface ScriptedCall {
  readonly process: number;
  readonly f: string;
  readonly value: Json;
  /** The response; undefined repeats the call's value. */
  readonly response: Json | undefined;
  readonly ends: "ok" | "info" | "fail" | "open";
}

/**
 * Histories of random, randomly overlapping calls. In each move, a process first completes its open call with
 * the outcome drawn for it, and then makes a new call. An unanswered process continues under another number.
 */
export function histories(
  move: fc.Arbitrary<ScriptedCall>,
  maxLength: number,
): fc.Arbitrary<readonly Event[]> {
  return fc.array(fc.tuple(move, fc.boolean()), { maxLength }).map((moves) => {
    const builder = new HistoryBuilder();
    const open = new Map<number, { readonly as: number; readonly move: ScriptedCall }>();
    const names = new Map<number, number>();
    let fresh = 100;
    const complete = (process: number): void => {
      const { as, move: last } = open.get(process) ?? {};
      if (as === undefined || last === undefined) return;
      open.delete(process);
      if (last.ends === "ok") builder.ok(as, last.response);
      else if (last.ends !== "open") builder[last.ends](as);
      if (last.ends === "info" || last.ends === "open") names.set(process, fresh++);
    };
    for (const [next, staysOpen] of moves) {
      complete(next.process);
      const as = names.get(next.process) ?? next.process;
      builder.invoke(as, next.f, next.value);
      open.set(next.process, { as, move: next });
      if (!staysOpen) complete(next.process);
    }
    for (const process of [...open.keys()]) complete(process);
    return builder.events;
  });
}

/** Mostly answered. */
export const endings: fc.Arbitrary<ScriptedCall["ends"]> = fc.oneof(
  { weight: 8, arbitrary: fc.constant("ok" as const) },
  { weight: 1, arbitrary: fc.constantFrom("info" as const, "fail" as const, "open" as const) },
);

/** Records what clients of one server do. */
export class ElectionRecorder {
  readonly builder: HistoryBuilder = new HistoryBuilder();
  readonly #server = new ZnodeServer<string>({ deliver: () => {} });
  readonly #leader = new RequestPreparation(this.#server.tree, { checkSessions: false });
  #zxid = 0;

  /** The czxid of the created znode; otherwise 0. */
  act(process: number, request: ZnodeRequest): number {
    const session = `0x${process + 1}`;
    this.builder.add(znodeInvocation(process, request));
    const response = this.#respond(session, request);
    const where = { session, server: "s1" };
    this.builder.add(znodeCompletion(process, request, { outcome: "answered", response, xid: 1 }, where));
    return response.error === null ? (response.result.stat?.czxid ?? 0) : 0;
  }

  create(
    process: number,
    path: string,
    mode: "persistent" | "ephemeral" | "ephemeral-sequential" = "persistent",
  ): number {
    return this.act(process, { op: "create", path, data: "", mode });
  }

  claim(process: number, claims: boolean): void {
    this.builder.add(clientSessionDraft(process, "session", `0x${process + 1}`));
    this.builder.add(claimDraft(process, claims ? {} : undefined));
  }

  /** The session ends, and the history does not say so. */
  expire(process: number): void {
    this.#respond(`0x${process + 1}`, { op: "closeSession" });
  }

  /** The request takes effect, and its reply is lost. */
  actUnanswered(process: number, request: ZnodeRequest): void {
    const session = `0x${process + 1}`;
    this.builder.add({ ...znodeInvocation(1000 + this.#zxid, request), session });
    this.#respond(session, request);
  }

  #respond(session: string, request: ZnodeRequest): ZnodeResponse {
    if (!isWrite(request)) return this.#server.respond(request as never, session);
    const header = { session, cxid: 0, zxid: ++this.#zxid, timeMs: 0 };
    const response = this.#server.apply(header, this.#leader.prepare(header, request as WriteRequest));
    this.#leader.onApplied(this.#zxid);
    return response;
  }
}

/** An ensemble of one server, with the znodes of an election. */
export function election(): ElectionRecorder {
  const recorder = new ElectionRecorder();
  for (const path of ["/zabcheck", "/zabcheck/leader-election", candidatesPath, guardPath])
    recorder.create(0, path);
  return recorder;
}
