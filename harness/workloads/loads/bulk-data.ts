import type { ServerName } from "../../../model/index.ts";
import { createIfAbsent, performUntilExists } from "../../clients/create-if-absent.ts";
import { ownSession } from "../../clients/own-session.ts";
import type { RunContext } from "../../clients/run-context.ts";
import type { Session } from "../../clients/session.ts";
import { aclOf } from "./many-acls.ts";
import { patience, turns } from "./turns.ts";

const root = "/zabcheck-bulk";

/**
 * A snapshot begins with its table of ACLs, and these make that about 120 kB. It is more than small socket
 * buffers hold, together with those of Java, of TLS and of our proxy.
 */
const aclTable = { lists: 20, entries: 100 };
/** One value is more than a small socket buffer holds. */
const valueBytes = 10_000;
/** Each server gets several values before it can notice that a peer is silent. */
const writeEveryMs = 500;
const writesMax = 150;

/** The most bytes that this load writes through one server. */
export const bulkBytesMax: number = writesMax * valueBytes;

export async function setUpBulkData(session: Session): Promise<void> {
  await createIfAbsent(session, root, "");
  for (let list = 0; list < aclTable.lists; list++) {
    const path = `${root}/${list}`;
    const acl = aclOf(`bulk.${list}`, aclTable.entries);
    await performUntilExists(session, path, { op: "create", path, data: "", mode: "persistent", acl });
  }
}

/**
 * Writes values through every server. Each goes to the leader as a request, and to all learners as a
 * proposal. So a thread that sends to a silent peer soon blocks, whichever of them is silent.
 */
export async function writeBulkData(context: RunContext, timeMs: number): Promise<void> {
  const count = Math.min(writesMax, Math.ceil(timeMs / writeEveryMs));
  const writeThrough = async (server: ServerName, index: number): Promise<void> => {
    const session = ownSession(context, `bulk data/${server}`, { only: server, patience });
    const path = `${root}/${index % aclTable.lists}`;
    const responses: Promise<unknown>[] = [];
    for await (const turn of turns(context, count, timeMs)) {
      const data = `${server}.${turn}`.padEnd(valueBytes, ".");
      // It does not wait for the response, which a silent leader would never send.
      if (await session.connect()) responses.push(session.post({ op: "setData", path, data, version: -1 }));
    }
    await Promise.all(responses);
    await session.close();
  };
  await Promise.all(context.cluster.servers.map(writeThrough));
}
