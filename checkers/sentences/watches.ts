import { type Zxid, formatZxid } from "../../model/zxid.ts";
import { type EventPlace, eventName } from "../event-names.ts";
import { type Sentences, type OperationReference, nameOf, type Notice, firstOf } from "./words.ts";

/** An event that a session should not have got. */
export type WrongNotice = { session: string; event: Notice };

/** The details of findings about watches. */
export interface WatchDetails {
  "leaked-watches": { server: string; sessions: readonly string[] };
  "missed-watch-event": {
    watch: { kind: string; path: string; zxid: Zxid };
    setBy: OperationReference;
    event: Notice;
    shownBy: EventPlace;
  };
  "late-watch-event": { event: Notice; reply: OperationReference };
  "reordered-watch-events": { session: string; earlier: Zxid; toldAt: EventPlace; event: Notice };
  "response-behind-watch-event": { operation: OperationReference; told: Zxid; toldAt: EventPlace };
  "missed-change-on-reconnect": { setBy: OperationReference; list: string; path: string; since: Zxid };
  "unexpected-watch-event": WrongNotice;
  "watch-event-without-change": WrongNotice;
  "repeated-watch-event": WrongNotice;
  "watch-event-without-zxid": WrongNotice;
}

/** Their sentences. */
export const watchSentences: Sentences<WatchDetails> = {
  "leaked-watches": ({ server, sessions }) =>
    `${server} keeps the watches of ended connections: session ${firstOf(sessions, 1)}`,
  "missed-watch-event": ({ watch, setBy, event, shownBy }) =>
    `the ${watch.kind} watch on ${watch.path}, set by ${nameOf(setBy)} at zxid ${formatZxid(watch.zxid)}, ` +
    `did not tell the change at zxid ${formatZxid(event.zxid)}${event.path === watch.path ? "" : ` of ${event.path}`} ` +
    `before ${eventName(shownBy)} showed it: ${event.type} is missing`,
  "late-watch-event": ({ event, reply }) =>
    `the event ${nameOfEvent(event)} came after the reply to ${nameOf(reply)}, ` +
    `which shows zxid ${formatZxid(reply.zxid)}`,
  "reordered-watch-events": ({ session, earlier, toldAt, event }) =>
    `session ${session} was told of zxid ${formatZxid(earlier)} at ${eventName(toldAt)}, then of ${nameOfEvent(event)}`,
  "response-behind-watch-event": ({ operation, told, toldAt }) =>
    `${nameOf(operation)} was answered at zxid ${formatZxid(operation.zxid)}, ` +
    `after an event of zxid ${formatZxid(told)} (${eventName(toldAt)})`,
  "missed-change-on-reconnect": ({ setBy, list, path, since }) =>
    `${nameOf(setBy)} set the ${list === "children" ? "children" : "data"} watch on ${path} again, ` +
    `and what had changed since zxid ${formatZxid(since)} was not told`,
  "unexpected-watch-event": wasTold(
    "for which it had no watch: it was never set, or has fired before, or had something else to tell first",
  ),
  "watch-event-without-change": wasTold("which is no change that this transaction made"),
  "repeated-watch-event": wasTold("once more than the change was made"),
  "watch-event-without-zxid": wasTold(
    "although its server tells zxids, and it was not setting watches again that had missed this",
  ),
};

function wasTold(why: string): (details: WrongNotice) => string {
  return ({ session, event }) => `session ${session} was told ${nameOfEvent(event)}, ${why}`;
}

function nameOfEvent({ type, path, zxid }: Notice): string {
  return zxid > 0 ? `${type} ${path} of zxid ${formatZxid(zxid)}` : `${type} ${path} without a zxid`;
}
