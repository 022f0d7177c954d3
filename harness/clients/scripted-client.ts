import { type ScriptedOperation, ScriptedOperations } from "./scripted-operations.ts";
import { Session } from "./session.ts";
import type { Worker } from "./worker.ts";

const pollMs = 2;

/**
 * The work of a client that does only what a step of the schedule asks for. It never closes its session, because that
 * would be a transaction, too. With `readOnly`, the reader accepts a server without a leader.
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
  let last: ScriptedOperation | undefined;
  let doing = Promise.resolve();
  while (!context.stopping) {
    const operation = scripted.of(number);
    if (operation !== undefined && operation !== last) {
      last = operation;
      // This also ends operations that get no answer.
      session.moveTo(operation.server);
      doing = doing.then(() => perform(operation));
    }
    await context.sleep(pollMs);
  }
  session.move();
  await doing;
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
