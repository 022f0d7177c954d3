import { type Ensemble, type Link, crashInSync } from "./ensemble.ts";
import type { Id } from "./history.ts";
import { leaderHandlers } from "./leader.ts";
import { learnerHandlers } from "./learner.ts";
import type { Packet } from "./messages.ts";
import { type Enabled, enabled } from "./enabled.ts";
import { leave } from "./terms.ts";

type Direction = "toLearner" | "toLeader";

/** The next packet of a learner's link arrives. False if there is none. */
async function deliver(ensemble: Ensemble, learner: Id, direction: Direction): Promise<boolean> {
  const { server, setup, tested, members } = ensemble;
  const { link } = members[learner]!;
  if (link === null || link[direction].length === 0) return false;
  const [packet, ...rest] = link[direction] as readonly [Packet, ...Packet[]];
  link[direction] = rest;
  const from = direction === "toLeader" ? learner : link.leader;
  if (from !== setup.tested) server.pass(link, from, packet);
  if (learner === setup.tested && from !== learner) tested.hasNews = true;
  await (direction === "toLeader" ? leaderHandlers : learnerHandlers)[packet.type]!(ensemble, link, packet);
  return true;
}

/** All that is in flight in this direction arrives. */
async function deliverAll(ensemble: Ensemble, learner: Id, direction: Direction): Promise<boolean> {
  const count = ensemble.members[learner]!.link?.[direction].length ?? 0;
  for (let left = count; left > 0; left--) await deliver(ensemble, learner, direction);
  return count > 0;
}

/**
 * These learners and their leaders exchange packets until none is left, or until the tested leader may either
 * synchronize a learner or make it wait. So the next move comes at the same point in both cases.
 */
async function exchange(ensemble: Ensemble, learners: readonly Id[]): Promise<void> {
  const { ahead } = ensemble.tested;
  for (let isBusy = true; isBusy;) {
    isBusy = false;
    for (const learner of learners)
      for (const direction of ["toLeader", "toLearner"] as const)
        if (ensemble.tested.ahead === ahead && (await deliverAll(ensemble, learner, direction)))
          isBusy = true;
  }
}

export function isBusy({ toLearner, toLeader }: Link): boolean {
  return toLearner.length + toLeader.length > 0;
}

export function isOfTested({ setup }: Ensemble, { learner, leader }: Link): boolean {
  return learner === setup.tested || leader === setup.tested;
}

/** Which packets arrive. */
export function* linkMoves(ensemble: Ensemble): Generator<Enabled> {
  const { ids, members } = ensemble;
  const busy = ids.flatMap((id) => members[id]!.link ?? []).filter(isBusy);
  const offstage = busy.filter((link) => !isOfTested(ensemble, link)).map(({ learner }) => learner);
  if (offstage.length > 0) {
    const peers = (next: Ensemble): readonly Id[] =>
      ids.filter((id) => next.members[id]!.link && !isOfTested(next, next.members[id]!.link!));
    yield enabled({ kind: "peers-exchange" }, 10, (next) => exchange(next, peers(next)));
  }
  for (const link of busy) {
    const { learner, leader } = link;
    const isOnStage = isOfTested(ensemble, link);
    const scale = isOnStage ? 1 : 0.2;
    if (isOnStage)
      yield enabled({ kind: "exchanges", server: learner, other: leader }, 5, (next) =>
        exchange(next, [learner]),
      );
    for (const [direction, other, server] of [
      ["toLeader", learner, leader],
      ["toLearner", leader, learner],
    ] as const) {
      const { length } = link[direction];
      const receiving =
        (deliverSome: typeof deliver) =>
        async (next: Ensemble): Promise<void> => {
          await deliverSome(next, learner, direction);
        };
      if (length > 0) yield enabled({ kind: "gets-all", server, other }, 8 * scale, receiving(deliverAll));
      if (length > 1)
        yield enabled({ kind: "gets-one", server, other }, 4 * scale, receiving(deliver), isOnStage);
    }
    yield* movesInSync(ensemble, link);
  }
}

function* movesInSync(ensemble: Ensemble, link: Link): Generator<Enabled> {
  const { learner, leader, toLearner } = link;
  const position = toLearner.findIndex(({ type }) => type === "NEWLEADER");
  if (position < 0) return;
  const linkIn = (next: Ensemble): Link => next.members[learner]!.link!;
  if (learner === ensemble.setup.tested) {
    // A leader forwards proposals and commits before it queues NEWLEADER.
    const late = [...toLearner.toSpliced(position, 1), toLearner[position]!];
    const delay = async (next: Ensemble): Promise<void> => void (linkIn(next).toLearner = late);
    if (position < toLearner.length - 1) yield enabled({ kind: "newleader-last", server: leader }, 10, delay);
    const cut = (next: Ensemble): Promise<void> => {
      next.server.pass(link, leader, toLearner[0]!, true);
      return leave(next, learner, "link breaks");
    };
    const weight = toLearner[0]!.type === "SNAP" ? 0.5 : 0.1;
    yield enabled({ kind: "link-breaks-in-packet", server: learner }, weight, cut, false);
  } else if (!link.isObserver) {
    const crash = async (next: Ensemble): Promise<void> => {
      for (let left = position; left > 0; left--) await deliver(next, learner, "toLearner");
      if (leader !== next.setup.tested) next.server.pass(link, leader, toLearner[position]!);
      crashInSync(next, learner, linkIn(next).committed.length);
      next.members[learner]!.epochStart = 0;
      await leave(next, learner, "link breaks");
    };
    yield enabled({ kind: "crashes-in-sync", server: learner }, 0.2, crash, false);
  }
}
