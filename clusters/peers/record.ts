import { isDeepStrictEqual } from "node:util";
import type { EventDraft, MessageEvent } from "../../model/index.ts";
import {
  type Conduct,
  Deviation,
  type Ends,
  type Id,
  type Packet,
  describeConduct,
  describeStep,
  isAckOfProposal,
  statedIn,
} from "../../model/peers/index.ts";
import { readPacket } from "../protocol/quorum-messages.ts";
import { realZxid } from "./addresses.ts";
import type { Played } from "./play.ts";
import type { Happening } from "./real-server.ts";

/* What an episode leaves: for people, for the comparison with another play of it, and for the checks of runs. */

type Steps = Pick<Played, "episode" | "steps">;

function concerns({ episode }: Steps, { learner, leader }: Ends): boolean {
  return learner === episode.setup.tested || leader === episode.setup.tested;
}

/** These only show that the server has handled what came before. */
function isBarrier({ type, session }: Packet): boolean {
  return type === "PING" || (type === "REVALIDATE" && session === 0);
}

function otherEnd({ learner, leader }: Ends, from: Id): Id {
  return from === learner ? leader : learner;
}

/** The restarts of the tested server, and what it got and sent. */
function conductIn(played: Steps, happenings: readonly Happening[]): readonly Conduct[] {
  return happenings.flatMap((each): Conduct | [] => {
    if (each.is === "restart") return { kind: "restart", fault: each.fault };
    if (each.is === "vote") {
      const { from, to, notification } = each;
      if (![from, to].includes(played.episode.setup.tested)) return [];
      return { kind: "sent", from, to, message: { kind: "vote", vote: statedIn(notification) } };
    }
    if (each.is !== "packet" || !concerns(played, each.ends) || isBarrier(each.packet)) return [];
    const { ends, from } = each;
    const { configuration, ...packet } = each.packet;
    const version = (packet.type === "NEWLEADER" && configuration?.version) || 0;
    const message = { kind: "packet", packet } as const;
    return { kind: "sent", from, to: otherEnd(ends, from), message, ...(version !== 0 && { version }) };
  });
}

/** Each step, with what the tested server got and sent in it. */
export function storyOf(played: Steps): string {
  return played.steps
    .flatMap(({ move, happenings }, number) => [
      `${number}. ${describeStep(played.episode.setup.tested, move)}`,
      ...conductIn(played, happenings).map((each) => `     ${describeConduct(each)}`),
    ])
    .map((line) => `${line}\n`)
    .join("");
}

/** Whether one thread still sends while another crashes is a race. No peer gets those packets. */
function withoutLastPackets({ episode }: Steps, happenings: readonly Happening[]): readonly Happening[] {
  const isOwn = (each: Happening): boolean => each.is === "packet" && each.from === episode.setup.tested;
  const end = happenings.findIndex(({ is }) => is === "restart");
  const start = happenings.findLastIndex((each, at) => at < end && each.is === "packet" && !isOwn(each));
  return happenings.filter((each, at) => !(isOwn(each) && start < at && at < end));
}

/** The messages of each step, and at last the files' names. */
export type Transcript = readonly (readonly Conduct[])[];

export function transcriptOf(played: Played): Transcript {
  // A log thread may send an ACK a step earlier or later.
  const isUntimed = (each: Happening): boolean => each.is !== "packet" || !isAckOfProposal(each.packet);
  const messages = played.steps.map(({ happenings }) =>
    conductIn(played, withoutLastPackets(played, happenings).filter(isUntimed)),
  );
  const files = [...played.files.keys()].toSorted().flatMap((path): Conduct | [] => {
    const [, type, value] = /\/(log|snapshot)\.(.*)/.exec(path) ?? [];
    return type === undefined ? [] : { kind: "file", type, value: value! };
  });
  return [...messages, files];
}

/** The first place in which a build's transcript differs from that of its baseline. */
export function firstDifference(
  own: Transcript,
  stock: Transcript,
): { readonly step: number; readonly deviation: Deviation } | undefined {
  const step = own.findIndex((each, number) => !isDeepStrictEqual(each, stock[number]));
  if (step < 0) return undefined;
  const [seen = [], expected = []] = [own[step], stock[step]];
  const at = [...seen, null].findIndex((each, position) => !isDeepStrictEqual(each, expected[position]));
  const nothing = { kind: "nothing-more" } as const;
  return {
    step,
    deviation: new Deviation("differs-from-baseline", seen[at] ?? nothing, expected[at] ?? nothing),
  };
}

export function synchronizationsOf(played: Steps): number {
  const isOne = (each: Happening): boolean =>
    each.is === "packet" && each.packet.type === "NEWLEADER" && concerns(played, each.ends);
  return played.steps.flatMap(({ happenings }) => happenings.filter(isOne)).length;
}

/** What the clients of all servers saw. `zeroMs` is the history's time 0. */
export function historyOf(
  { steps }: Steps,
  zeroMs: number,
): readonly (EventDraft & { readonly time: number })[] {
  const all = steps.flatMap(({ happenings }) => happenings);
  const timeOf = (timeMs = zeroMs): number => Math.round((timeMs - zeroMs) * 1e6);
  const events = all.flatMap((each) =>
    each.is === "client" ? { ...each.event, time: timeOf(each.timeMs) } : [],
  );
  // The page's timeline ends with the history.
  return [
    ...events,
    { process: "run", type: "info", f: "episode-ends", value: null, time: timeOf(all.at(-1)?.timeMs) },
  ];
}

/** The messages between all servers, as a relay would record them. */
export function messagesOf({ steps, server }: Played): readonly MessageEvent[] {
  const links = new Map<Id, string>();
  const positions = new Map<string, number>();
  const passing = (timeMs: number, from: Id, to: Id, link: string) => {
    const position = (positions.get(`${link} ${from}`) ?? 0) + 1;
    positions.set(`${link} ${from}`, position);
    return { timeMs, action: "pass", from, to, link, position } as const;
  };
  return steps
    .flatMap(({ happenings }) => happenings)
    .flatMap((each, number): readonly MessageEvent[] => {
      const { timeMs } = each;
      if (each.is === "client" || each.is === "restart") return [];
      if (each.is === "vote") {
        const { from, to, notification } = each;
        const { state, leader, round, epoch, zxid } = notification;
        const details = { state, leader: String(leader), round: String(round), epoch: String(epoch) };
        const link = `${Math.min(from, to)}.${Math.max(from, to)}`;
        return [
          {
            ...passing(timeMs, from, to, link),
            port: 3888,
            type: "NOTIFICATION",
            zxid: realZxid(Math.max(0, zxid)).toString(16),
            details,
          },
        ];
      }
      const { learner, leader } = each.ends;
      if (each.is === "open") links.set(learner, `${leader}.${10 + number}`);
      const link = links.get(learner)!;
      if (each.is !== "packet")
        return [{ timeMs, action: each.is, from: learner, to: leader, port: 2888, link }];
      const { message } = readPacket(each.bytes ?? server.packets.encode(each.ends, each.from, each.packet))!;
      return [
        { ...passing(timeMs, each.from, otherEnd(each.ends, each.from), link), port: 2888, ...message },
      ];
    });
}
