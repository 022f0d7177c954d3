import { askServer } from "../../../clusters/index.ts";
import { type ClientRequest, type Random, type ServerName, backlogDraft } from "../../../model/index.ts";
import { createIfAbsent } from "../../clients/create-if-absent.ts";
import { ownSession } from "../../clients/own-session.ts";
import type { RunContext } from "../../clients/run-context.ts";
import type { Session } from "../../clients/session.ts";
import { javaProperty } from "./java-property.ts";
import { patience, turns } from "./turns.ts";

const root = "/zabcheck-floods";
const paths = ["a", "b", "c", "d"].map((name) => `${root}/${name}`);

/** The bursts of one flood, each from a session of its own. The first is more than a server may take in. */
const burstLengths = [2500, 300, 300, 300];
const floodsMax = 5;
const floodEveryMs = 6000;
const sampleMs = 50;
/** A response that arrives this soon after a sample may have left the server before it. */
const underWayMs = 2000;

/** The most requests that the floods of a run send. */
export const floodRequestsMax: number = floodsMax * burstLengths.reduce((sum, length) => sum + length);

export async function setUpFloods(session: Session): Promise<void> {
  for (const path of [root, ...paths]) await createIfAbsent(session, path, "");
}

/** Now and then, several sessions send one server thousands of requests without waiting for responses. */
export async function flood(context: RunContext, timeMs: number): Promise<void> {
  const random = context.random("floods");
  const count = Math.min(floodsMax, Math.ceil(timeMs / floodEveryMs));
  for await (const turn of turns(context, count, timeMs)) {
    const first = random.pick(context.cluster.servers);
    await Promise.all(
      burstLengths.map(async (length, i) => {
        const name = `flood/${turn}/${i}`;
        const session = ownSession(context, name, { first, patience });
        const burst = Array.from({ length }, (_, at) => drawRequest(random, `${turn}.${i}.${at}`));
        await (i === 0 ? sendAndMeasure(context, session, burst) : session.pipeline(burst));
        await session.close();
      }),
    );
  }
}

/** A read waits for the writes before it, so a few writes are enough to build up a queue. */
function drawRequest(random: Random, data: string): ClientRequest {
  const path = random.pick(paths);
  const op = random.weighted({ setData: 30, getData: 50, exists: 19, sync: 1 });
  return op === "setData" ? { op, path, data, version: -1 } : { op, path };
}

/** Sends a burst, and records how much of it the server has held at once (checkBackPressure). */
async function sendAndMeasure(
  context: RunContext,
  session: Session,
  burst: readonly ClientRequest[],
): Promise<void> {
  if (!(await session.connect())) return;
  const { connectedTo: server, id } = session;
  if (server === undefined || id === undefined) return;

  const sending = { isOver: false, answeredNs: 0 };
  const send = async (request: ClientRequest): Promise<boolean> => {
    const isOk = (await session.post(request)).type === "ok";
    if (isOk) sending.answeredNs = context.now();
    return isOk;
  };
  const responses = Promise.all(burst.map(send)).finally(() => (sending.isOver = true));
  const samples: { readonly queued: number; readonly timeNs: number }[] = [];
  while (!sending.isOver) {
    const queued = await queuedOn(context, server, id);
    if (queued !== undefined) samples.push({ queued, timeNs: context.now() });
    await context.sleep(sampleMs);
  }
  // A server drops the requests of an expired session, and still counts them. Later responses rule that out.
  const untilNs = (await responses).every(Boolean) ? Infinity : sending.answeredNs - underWayMs * 1e6;
  const counts = samples.filter(({ timeNs }) => timeNs <= untilNs).map(({ queued }) => queued);
  const limit = javaProperty(context.cluster, "zookeeper.globalOutstandingLimit") ?? 1000;
  const backlog = { server, session: id, sent: burst.length, limit };
  context.record(backlogDraft(counts.length === 0 ? backlog : { ...backlog, held: Math.max(...counts) }));
}

/** The requests that a server has read from a session's connection, and not answered yet. */
async function queuedOn(
  { cluster }: RunContext,
  server: ServerName,
  session: string,
): Promise<number | undefined> {
  const endpoint = cluster.endpoints?.().get(server);
  // `cons` lists only the connections of its own port, and our clients prefer the secure one.
  const reply = endpoint && (await askServer("cons", endpoint.secure ?? endpoint));
  if (reply?.answered !== true) return undefined;
  const queued = new RegExp(`\\(queued=(\\d+),.*,sid=${session},`).exec(reply.text)?.[1];
  return queued === undefined ? undefined : Number(queued);
}
