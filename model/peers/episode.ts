import { clientMoves } from "./client-moves.ts";
import { read } from "./clients.ts";
import { electionMoves } from "./election-moves.ts";
import type { Enabled } from "./enabled.ts";
import { type Ensemble, type Setup, committedAt, diskOf, initialEnsemble, ownVote } from "./ensemble.ts";
import { faultMoves } from "./fault-moves.ts";
import { linkMoves } from "./link-moves.ts";
import { ping } from "./links.ts";
import { look } from "./look.ts";
import { leave } from "./terms.ts";
import { Struck, type TestedServer } from "./tested-server.ts";

/** Starts the tested server on an empty disk. Throws Deviation. */
export async function begin(setup: Setup, server: TestedServer): Promise<Ensemble> {
  const ensemble = initialEnsemble(setup, server);
  const { tested } = ensemble;
  server.name(0, tested.confirmed.history);
  await server.restart("crash");
  await look(ensemble, 1, [tested.confirmed], tested.confirmed);
  tested.lastBallot = { ...ownVote(ensemble, setup.tested), round: 0 };
  return ensemble;
}

/** All that can happen next. Nothing fails during a reconfig. */
export function movesOf(ensemble: Ensemble): readonly Enabled[] {
  const always = [...linkMoves(ensemble), ...clientMoves(ensemble)];
  return ensemble.reconfig === null
    ? [...always, ...electionMoves(ensemble), ...faultMoves(ensemble)]
    : always;
}

/** Takes a move, and waits until the tested server has done all that follows. Throws Deviation. */
export async function perform(ensemble: Ensemble, { take }: Enabled): Promise<void> {
  const { server, tested, setup } = ensemble;
  ensemble.met = [];
  try {
    await take(ensemble);
    await settle(ensemble);
    return server.settle();
  } catch (error) {
    if (!(error instanceof Struck)) throw error;
  }
  const fault = tested.armed!;
  tested.armed = null;
  await leave(ensemble, setup.tested, fault);
}

async function settle(ensemble: Ensemble): Promise<void> {
  const { server, tested, setup, members } = ensemble;
  const { link, client } = members[setup.tested]!;
  const hasRead = await read(ensemble);
  if (link?.phase === "broadcast" && (tested.hasNews || hasRead))
    await ping(ensemble, link, hasRead ? client.session! : undefined);
  else if (link !== null && link.phase !== "handshake" && tested.hasNews)
    await server.reach({ at: "next packet" });
  tested.hasNews = false;
  if (isReconfigOver(ensemble)) ensemble.reconfig = null;
}

function isReconfigOver(ensemble: Ensemble): boolean {
  const { reconfig, configuration, ids, members } = ensemble;
  return (
    reconfig?.zxid === configuration.version &&
    ids.every((id) => {
      const { link, ballot } = members[id]!;
      if (link !== null) return !link.toLearner.some(({ type }) => type.endsWith("ANDACTIVATE"));
      return ballot === null || committedAt(ensemble, id) === diskOf(ensemble, id).history;
    })
  );
}
