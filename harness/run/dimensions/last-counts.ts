/* Znodes whose counters are about to wrap around, and the requests that take them across. */
import {
  type InitialZnode,
  type Random,
  type Stat,
  type SubRequest,
  countMax,
  openAcl,
} from "../../../model/index.ts";
import { ownSession } from "../../clients/own-session.ts";
import type { RunContext } from "../../clients/run-context.ts";
import type { Performed, Session } from "../../clients/session.ts";
import type { Effect } from "./dimension.ts";

const folder = "/zabcheck-edges";
/** The writers need about a second for each znode. So they are still crossing edges in late faults. */
const znodeCount = 60;
const roundsOnEach = 3;
const writers = 2;
const restMs: readonly [min: number, max: number] = [150, 350];

/** The last versions before the two edges: -1, and the overflow of a signed int. */
const lastVersions = [-2, countMax];

/**
 * No client can write 2^31 times, so the servers start from a snapshot. In each of its znodes, the next few
 * creates take the count of creates beyond `lastCreates`.
 */
export function nearLastCounts(random: Random, lastCreates: number): Effect {
  const before = (last: number): number => last - random.between(0, 2);
  const znodes = Array.from({ length: znodeCount }, (_, at): InitialZnode => {
    const last = lastVersions[at % lastVersions.length]!;
    return {
      path: `${folder}/${at}`,
      version: before(last),
      aversion: before(last),
      creates: before(lastCreates),
    };
  });
  const paths = znodes.map(({ path }) => path);
  const work = async (context: RunContext): Promise<void> => {
    await Promise.all(Array.from({ length: writers }, (_, writer) => write(context, writer, paths)));
  };
  const parent = { path: folder, version: 0, aversion: 0, creates: znodeCount };
  return { deployment: { initialZnodes: [parent, ...znodes] }, loads: [{ work }] };
}

/** The writers work on the same znode, so that their conditional writes compete. */
async function write(context: RunContext, writer: number, paths: readonly string[]): Promise<void> {
  const session = ownSession(context, `edges/${writer}`);
  const random = context.random(`edges/${writer}`);
  const progress = context.shared("rounds at the edges", () => ({ rounds: 0 }));
  while (!context.stopping) {
    const path = paths[Math.floor(progress.rounds / (roundsOnEach * writers)) % paths.length]!;
    const stat = resultOf(await session.perform({ op: "exists", path, watch: false }))?.stat;
    if (stat !== undefined) {
      await writeRound(session, random, path, stat);
      progress.rounds++;
    }
    await context.sleep(random.between(...restMs));
  }
  await session.close();
}

/** Raises each counter of a znode, unless another writer was faster. */
async function writeRound(session: Session, random: Random, path: string, stat: Stat): Promise<void> {
  const expecting = (version: number): number => (random.chance(0.5) ? version : -1);
  const data = String(random.between(0, 999_999));
  const setData: SubRequest = { op: "setData", path, data, version: expecting(stat.version) };
  const create: SubRequest = { op: "create", path: `${path}/n-`, data, mode: "persistent-sequential" };
  const setAcl = { op: "setACL", path, acl: openAcl, version: expecting(stat.aversion) } as const;
  const check: SubRequest = { op: "check", path, version: expecting(stat.version) };
  const writes = random.chance(0.3)
    ? [{ op: "multi", operations: [check, setData, create] } as const]
    : [create, setData];
  const [first] = await session.pipeline([...writes, setAcl]);

  // Without its child, a number that is given twice shows as such, and not as NodeExists.
  const child = resultOf(first!)?.path;
  if (child !== undefined && random.chance(0.7))
    await session.perform({ op: "delete", path: child, version: -1 });
}

function resultOf(performed: Performed): { readonly stat?: Stat; readonly path?: string } | undefined {
  return performed.type === "ok" ? (performed.response.result as { stat?: Stat; path?: string }) : undefined;
}
