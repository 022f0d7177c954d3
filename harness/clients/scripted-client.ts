import { type ScriptedOperation, ScriptedOperations } from "./scripted-operations.ts";
import { Session } from "./session.ts";
import type { Worker } from "./worker.ts";

const pollMs = 2;
/** Steps may hold the response to a handshake. */
const handshakeMs = 4000;

/**
 * The work of a client that does only what a step of the schedule asks for. It never closes its session,
 * because that would be a transaction, too. With `readOnly`, the reader accepts a server without a leader.
 */
export async function performScripted(
  { number, context, session: open }: Worker,
  scripted: ScriptedOperations,
  pathOf: (key: number) => string,
  readOnly: boolean,
): Promise<void> {
  if (number >= scripted.clients) return;
  const session = open({ readOnly: readOnly && number === 0 });
  if (!(await session.connect())) return;
  scripted.ready();

  const perform = async (operation: ScriptedOperation): Promise<void> => {
    const paths =
      operation.do === "read"
        ? Array.from({ length: scripted.clients - 1 }, (_, i) => pathOf(i + 1))
        : [pathOf(operation.do === "write" ? number : number - 1)];
    const isDone = await (operation.do === "read" ? read(session, paths) : write(session, paths));
    if (isDone) scripted.done(operation);
  };

  /** The moving client waits for no earlier response. */
  const performAtOnce = async (operation: ScriptedOperation, count: number): Promise<void> => {
    const request = { op: "setData", path: pathOf(number), data: `sent as ${count}`, version: -1 } as const;
    if (operation.do === "connect") {
      if (await session.connectOnce(operation.server, handshakeMs)) scripted.done(operation);
      return;
    }
    const [written] = await Promise.all([
      session.post(request),
      session.post({ op: "exists", path: request.path }),
    ]);
    if (written.type === "ok") scripted.done(operation);
  };

  let taken = 0;
  let inProgress: Promise<unknown> = Promise.resolve();
  while (!context.stopping) {
    for (const operation of scripted.of(number).slice(taken)) {
      taken++;
      if (operation.do === "connect" || operation.do === "send") {
        inProgress = Promise.all([inProgress, performAtOnce(operation, taken)]);
        continue;
      }
      // This also ends operations that get no response.
      session.moveTo(operation.server);
      inProgress = inProgress.then(() => perform(operation));
    }
    await context.sleep(pollMs);
  }
  session.move();
  await inProgress;
  // It may have connected in the meantime.
  session.move();
}

async function write(session: Session, [path = ""]: readonly string[]): Promise<boolean> {
  const data = `written by ${session.process}`;
  return (await session.perform({ op: "setData", path, data, version: -1 })).type === "ok";
}

async function read(session: Session, paths: readonly string[]): Promise<boolean> {
  for (const path of paths) {
    if ((await session.perform({ op: "getData", path })).type !== "ok") return false;
  }
  return true;
}
