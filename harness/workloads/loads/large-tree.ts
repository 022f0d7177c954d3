import type { SubRequest } from "../../../model/index.ts";
import { performUntilExists } from "../../clients/create-if-absent.ts";
import { ownSession } from "../../clients/own-session.ts";
import type { RunContext } from "../../clients/run-context.ts";
import type { Session } from "../../clients/session.ts";
import { turns } from "./turns.ts";

/** One multi creates a folder and its children. A cold server must answer it before a client gives up. */
const folderNodes = 200;
const visits = 100;

/** Creates this many znodes in folders below `root`, which must exist. Throws OperationError if it cannot. */
export async function createLargeTree(session: Session, root: string, nodes: number): Promise<void> {
  for (let folder = 0; folder * folderNodes < nodes; folder++) {
    const path = `${root}/${folder}`;
    const length = Math.min(folderNodes, nodes - folder * folderNodes) - 1;
    const operations = [path, ...Array.from({ length }, (_, child) => `${path}/${child}`)].map(
      (each): SubRequest => ({ op: "create", path: each, data: "", mode: "persistent" }),
    );
    await performUntilExists(session, path, { op: "multi", operations });
  }
}

/**
 * Changes and lists random folders of that tree, through all servers. A snapshot that is being written has
 * passed some of them, and not yet reached others.
 */
export async function visitLargeTree(
  context: RunContext,
  root: string,
  nodes: number,
  timeMs: number,
): Promise<void> {
  const random = context.random("large tree");
  const session = ownSession(context, "large tree");
  const drawFolder = (): string => `${root}/${random.below(Math.ceil(nodes / folderNodes))}`;
  for await (const turn of turns(context, visits, timeMs)) {
    const operations = [drawFolder(), drawFolder()].map((path): SubRequest => ({
      op: "setData",
      path,
      data: String(turn),
      version: -1,
    }));
    await session.perform({ op: "multi", operations });
    await session.perform({ op: "getChildren", path: drawFolder() });
    if (random.chance(0.2)) session.move();
  }
  await session.close();
}
