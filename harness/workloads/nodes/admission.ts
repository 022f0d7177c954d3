import { readdirSync, readlinkSync } from "node:fs";
import type { Socket } from "node:net";
import { ownerOfPeer } from "../../../clusters/index.ts";
import { type UserProcess, processesOfUser } from "./process-tree.ts";

/** Other users must not be able to fill the terminal. */
const notesMax = 10;

/**
 * Decides to whom a relay lends the user's TLS keys: to that user's processes, and to those of nodes. A node
 * in a container counts as the user, because the near end of its tunnel is our own process.
 */
export class Admission {
  readonly #note: ((line: string) => void) | undefined;
  readonly #noted = new Set<string>();
  /** For the error about a node that does not start. */
  firstRefusal: string | undefined;

  constructor(note: ((line: string) => void) | undefined) {
    this.#note = note;
  }

  /** Calls `accept`, or closes the connection and says why. `client` must be paused. */
  async admit(client: Socket, accept: () => void): Promise<void> {
    client.on("error", () => client.destroy());
    const reason = await refusalOf(client);
    if (reason === undefined) return accept();
    client.destroy();
    const refusal = `the relay has your TLS keys, and refused a connection: ${reason}`;
    this.firstRefusal ??= refusal;
    if (this.#noted.has(reason) || this.#noted.size >= notesMax) return;
    this.#noted.add(reason);
    this.#note?.(refusal);
  }
}

async function refusalOf(client: Socket): Promise<string | undefined> {
  const owner = await ownerOfPeer(client);
  if ("unknown" in owner) return `cannot tell whose it is (${owner.unknown})`;
  if (owner.uid === process.geteuid!()) return undefined;
  return refusalOfOtherUser(owner.uid, processesOfUser(owner.uid), (id) => holdsSocket(id, owner.inode));
}

/**
 * The rule for a socket of another user, who has these processes. A node's command may have changed to that
 * user. `holds` says whether a process has the socket, or undefined if we may not look: only root may.
 */
export function refusalOfOtherUser(
  uid: number,
  processes: readonly UserProcess[],
  holds: (id: number) => boolean | undefined,
): string | undefined {
  const answers = processes.filter(({ isOfNode }) => isOfNode).map(({ id }) => holds(id));
  if (answers.includes(true)) return undefined;
  if (!answers.includes(undefined)) return `it is from user ${uid}, and not from a running node`;
  // Root always has other processes, but can read the keys anyway.
  if (uid === 0 || processes.every(({ isOfNode }) => isOfNode)) return undefined;
  return `cannot tell whether it is from a node, because user ${uid} also has processes outside this run`;
}

function holdsSocket(id: number, inode: string | undefined): boolean | undefined {
  const folder = `/proc/${id}/fd`;
  const targets = attempt(() => readdirSync(folder), [])?.map((name) =>
    attempt(() => readlinkSync(`${folder}/${name}`), ""),
  );
  return targets === undefined || targets.includes(undefined)
    ? undefined
    : targets.includes(`socket:[${inode}]`);
}

/** Undefined if we may not read it. A process may end, or close a file, while we look. */
function attempt<T>(read: () => T, ifGone: T): T | undefined {
  try {
    return read();
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EACCES" ? undefined : ifGone;
  }
}
