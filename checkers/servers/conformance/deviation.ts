import { type MessageEvent, serverName } from "../../../model/index.ts";
import { showZxid } from "../../../model/zab/index.ts";
import type { ReportWithout } from "../../verdicts/sentences/index.ts";
import type { ServerMessage } from "../../verdicts/verdict.ts";
import { parseZxid } from "./zxids.ts";

/** The port on which a leader talks to its learners. */
export const quorumPort = 2888;

/** An event that the Zab model does not explain. */
export interface Deviation {
  /** Position among the events. */
  readonly at: number;
  readonly event: MessageEvent;
  readonly server: number;
  readonly wrong: WrongMessage;
}

/** What is wrong with a message, apart from who sent it and when. */
export type WrongMessage = ReportWithout<"sender">;

/** A server did what the model does not allow. */
export class DeviationError extends Error {
  readonly server: number;
  readonly wrong: WrongMessage;
  constructor(server: number, wrongMessage: WrongMessage) {
    super(wrongMessage.kind);
    this.server = server;
    this.wrong = wrongMessage;
  }
}

/** The number of messages that a violation shows up to the unexplained one, and after it. */
const shownBefore = 16;
const shownAfter = 4;

/** The messages to and from the server that broke a rule. `events` are in order of time. */
export function messagesAround(
  events: readonly MessageEvent[],
  {
    at,
    server,
    event: unexplained,
  }: Pick<Deviation, "at" | "server"> & { readonly event: MessageEvent | undefined },
  zeroMs: number,
): readonly ServerMessage[] {
  const noise: readonly MessageEvent["type"][] = ["PING", "REQUEST", "REVALIDATE"];
  const isShown = ({ port, from, to, type }: MessageEvent): boolean =>
    port === quorumPort && [from, to].includes(server) && !noise.includes(type);
  const before = events.slice(0, at + 1).filter(isShown);
  const after = events.slice(at + 1).filter(isShown);
  return [...before.slice(-shownBefore), ...after.slice(0, shownAfter)].map((event) => {
    const { timeMs, action, from, to, type, zxid } = event;
    const end = zxid === undefined || type === "UPTODATE" ? "" : ` ${showZxid(parseZxid(zxid))}`;
    return {
      time: (timeMs - zeroMs) / 1000,
      from: serverName(from),
      to: serverName(to),
      text: `${type ?? action}${end}`,
      ...(event === unexplained ? { isUnexplained: true } : {}),
    };
  });
}
