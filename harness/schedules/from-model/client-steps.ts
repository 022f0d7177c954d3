import { nameOf } from "../../../model/index.ts";
import * as step from "../build-steps.ts";
import { emitRead } from "./checkpoints.ts";
import type { ActionTranslations, LocatedTransition, TranslationContext } from "./context.ts";
import { hasAction } from "./transitions.ts";
import { shortPause } from "./slow-threads.ts";

/*
 * Translates what clients do in a path of the model into steps of a schedule for real servers. `out` collects
 * the steps. `actor` is the server that takes the model's action, and `partner` the one whose message it
 * handles. The schedule holds the messages between servers, and a `pass` step lets one through.
 */

/** How long a schedule waits for a response that may come only after later steps. */
const responseWaitMs = 500;

/** The actions of clients, and of servers on their behalf. */
export const clientActions: ActionTranslations = {
  Propose: write,
  ProcessConnectRequest({ out }, { actor }) {
    // A follower's response comes later.
    out.request("connect", actor, responseWaitMs);
  },
  SubmitRequest({ out }, { actor }) {
    out.request("send", actor, responseWaitMs);
  },
  RevalidateSession: passRevalidate,
  Revalidate: passRevalidate,
  SubmitLearnerRequest({ out }, { actor, partner }) {
    out.emit(step.pass("REQUEST", out.name(partner), out.name(actor)));
  },
  ReadWithoutLeader: (context, { before, actor }) => emitRead(context, before, actor),
};

function write(
  { out, transitions, writes, busy }: TranslationContext,
  { index, actor, after }: LocatedTransition,
): void {
  // Without a pause between two writes, their clients would race, and the second might get the earlier zxid.
  if (transitions[index - 1]?.action === "Propose") out.emit(shortPause);
  // A write that is applied late only shows if another one has changed the same znode.
  const overwrites = writes.size > 0 && hasAction(transitions, "OrphanedCommitProcessor");
  out.emit({ do: overwrites ? "overwrite" : "write", server: out.name(actor) });
  const peer = after.peer[actor];
  const znode = overwrites ? writes.size - 1 : writes.size;
  if (peer.state === "LEADING") writes.set(peer.lastProposed, { operation: out.lastOperation, znode });
  busy.add(actor);
}

function passRevalidate({ out }: TranslationContext, { actor, partner }: LocatedTransition): void {
  out.emit(step.pass("REVALIDATE", out.name(partner), out.name(actor)), shortPause);
}

/** Waits for the clients whose writes this transition of a leader commits. */
export function awaitResponses(
  { out, writes, busy, responses }: TranslationContext,
  { actor: leader, before, after }: LocatedTransition,
): void {
  for (const zxid of after.acknowledged) {
    const operation = writes.get(zxid)?.operation;
    if (operation === undefined || before.acknowledged.includes(zxid)) continue;
    out.emit(step.awaitResponse(operation));
    responses.push({ to: "write", server: nameOf(leader), zxids: [zxid] });
    busy.delete(leader);
  }
}
