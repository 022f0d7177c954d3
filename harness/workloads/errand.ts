import type { Session } from "../run/session.ts";
import type { Errand, Errands } from "../run/errands.ts";
import type { Worker } from "./workload.ts";

const pollMs = 2;

/**
 * The work of a client that does only what a step of the schedule asks for. It never closes its session, because that
 * would be a transaction, too.
 */
export async function runErrand(
  { number, world, session: open }: Worker,
  errands: Errands,
  pathOf: (key: number) => string,
): Promise<void> {
  if (number >= errands.clients) return;
  const session = open();
  if (!(await session.connect())) return;
  errands.ready();
  const perform = async (errand: Errand): Promise<void> => {
    const paths =
      errand.do === "write"
        ? [pathOf(number)]
        : Array.from({ length: errands.clients - 1 }, (_, i) => pathOf(i + 1));
    const isDone = await (errand.do === "write" ? write(session, paths) : read(session, paths));
    if (isDone) errands.done(errand);
  };
  let last: Errand | undefined;
  let doing = Promise.resolve();
  while (!world.stopping) {
    const errand = errands.of(number);
    if (errand !== undefined && errand !== last) {
      last = errand;
      // This also ends operations that get no answer.
      session.moveTo(errand.server);
      doing = doing.then(() => perform(errand));
    }
    await world.sleep(pollMs);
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
