import {
  type ScriptedOperation,
  type ScriptedOperations,
  isOfMover,
  readingClient,
} from "./scripted-operations.ts";
import { Session } from "./session.ts";
import type { Worker } from "./worker.ts";

/** How the data of each `send` begins. */
export const moverPrefix = "sent as ";

const pollMs = 2;
/** Steps may hold the response to a handshake. */
const handshakeMs = 4000;

/**
 * The work of a client that does only what a step of the schedule asks for. It does not close its session
 * at the end, because that would be a transaction, too. With `readOnly`, the reader accepts a server without
 * a leader. `ScriptedOperation` describes the roles of the clients. Client n owns the znode `pathOf(n)`.
 */
export async function performScripted(
  { number, context, session: openSession }: Worker,
  scripted: ScriptedOperations,
  pathOf: (key: number) => string,
  readOnly: boolean,
): Promise<void> {
  if (number >= scripted.clients) return;
  const session = openSession({ readOnly: readOnly && number === readingClient });
  if (!(await session.connect())) return;
  scripted.markReady();

  // The reader is client 0, and owns no znode.
  const allPaths = Array.from({ length: scripted.clients - 1 }, (_, i) => pathOf(i + 1));
  const readOrWrite = async (operation: ScriptedOperation): Promise<void> => {
    // An overwrite goes to the znode of the previous client.
    const owner = operation.do === "overwrite" ? number - 1 : number;
    const isOk = await (operation.do === "read" ? read(session, allPaths) : write(session, pathOf(owner)));
    if (isOk) scripted.markDone(operation);
  };

  const move = async (operation: ScriptedOperation, ordinal: number): Promise<void> => {
    if (await performAsMover(session, operation, pathOf(number), ordinal)) scripted.markDone(operation);
  };

  // The loop only starts operations, so one that hangs does not keep the client from taking the next step.
  let taken = 0;
  /** Resolves when all operations that were taken so far have ended. */
  let inProgress: Promise<unknown> = Promise.resolve();
  while (!context.stopping) {
    for (const operation of scripted.assignedTo(number).slice(taken)) {
      taken++;
      if (isOfMover(operation.do)) {
        // These begin at once, and overlap with earlier operations.
        inProgress = Promise.all([inProgress, move(operation, taken)]);
        continue;
      }
      // A read or write begins after the earlier operations, but the session moves at once. If an earlier
      // operation hangs on another server, leaving that server ends it.
      session.moveTo(operation.server);
      inProgress = inProgress.then(() => readOrWrite(operation));
    }
    await context.sleep(pollMs);
  }
  // Hanging up ends the operations that still wait for a response.
  session.move();
  await inProgress;
  // A handshake that was under way may have succeeded since, so hang up again.
  session.move();
}

/**
 * Returns true if the operation has succeeded. `ordinal` counts the mover's operations from 1, and makes its
 * data and its ephemeral znodes unique.
 */
async function performAsMover(
  session: Session,
  operation: ScriptedOperation,
  path: string,
  ordinal: number,
): Promise<boolean> {
  if (operation.do === "connect") return session.connectOnce(operation.server, handshakeMs);
  if (operation.do === "close") {
    const closed = await session.performConnected({ op: "closeSession" });
    // Without a connection, `close` only forgets the session.
    session.move();
    await session.close();
    return closed.type === "ok";
  }
  if (operation.do === "open") {
    await session.close();
    session.moveTo(operation.server);
    const create = { op: "create", path: `${path}-${ordinal}`, data: "", mode: "ephemeral" } as const;
    return (await session.perform(create)).type === "ok";
  }
  const [written] = await Promise.all([
    session.post({ op: "setData", path, data: `${moverPrefix}${ordinal}`, version: -1 }),
    session.post({ op: "exists", path }),
  ]);
  return written.type === "ok";
}

async function write(session: Session, path: string): Promise<boolean> {
  const data = `written by ${session.process}`;
  return (await session.perform({ op: "setData", path, data, version: -1 })).type === "ok";
}

async function read(session: Session, paths: readonly string[]): Promise<boolean> {
  for (const path of paths) {
    if ((await session.perform({ op: "getData", path })).type !== "ok") return false;
  }
  return true;
}
