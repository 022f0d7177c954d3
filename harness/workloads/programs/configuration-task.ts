import { type Json, fieldsOf } from "../../../model/index.ts";
import type { Worker } from "../../clients/worker.ts";
import type { ProgramClient } from "./client.ts";
import type { ResponseShape } from "./lines.ts";
import { type ProgramTask, turnRestMs } from "./task.ts";

const pollMs = 50;
/** The number of the one client that writes. */
export const writerNumber = 0;
/** The version and the number of a configuration that was never written. */
export const unwritten = -1;

/**
 * The value that was written, in the form that `checkConfiguration` expects. Programs need not show the
 * znode's version.
 */
export const readResponse: ResponseShape = {
  expected: 'the number that was written last, such as {"value": 7}, or null if there is none',
  accepts: (value) => value === null || typeof value === "number",
  read: (value) => ({ version: Number(value ?? unwritten), number: Number(value ?? unwritten) }),
};

/** What somebody else's programs do: the first writes increasing numbers, and all others read them. */
export const configurationTask: ProgramTask = {
  plan: "configuration",
  async turn(client, { number, random, context }) {
    await context.sleep(random.between(0, turnRestMs));
    if (number === writerNumber) await client.perform("write", client.nextNumber());
    else await client.perform("read", null, readResponse);
  },
  async settle(client, worker) {
    const lastWrite = worker.context.shared<LastWrite>("last write", () => ({
      acknowledgedNumber: undefined,
    }));
    await client.finish();
    if (worker.number === writerNumber) await makeLastWrite(client, worker, lastWrite);
    else await catchUpWithLastWrite(client, worker, lastWrite);
  },
};

/** Tells the programs that read which number they must catch up with. */
interface LastWrite {
  /** Undefined until the writer has got an acknowledgement in its final phase. */
  acknowledgedNumber: number | undefined;
}

async function makeLastWrite(
  client: ProgramClient,
  { context }: Worker,
  lastWrite: LastWrite,
): Promise<void> {
  while (lastWrite.acknowledgedNumber === undefined && !context.stopping) {
    // An unacknowledged write may or may not have happened, so each attempt uses a new number.
    const next = client.nextNumber();
    const isAcknowledged = (await client.perform("write", next)) !== undefined;
    if (isAcknowledged) lastWrite.acknowledgedNumber = next;
  }
}

async function catchUpWithLastWrite(
  client: ProgramClient,
  { context }: Worker,
  lastWrite: LastWrite,
): Promise<void> {
  while (lastWrite.acknowledgedNumber === undefined && !context.stopping) await context.sleep(pollMs);
  await client.catchUp("read", readResponse, (value) => numberIn(value) === lastWrite.acknowledgedNumber);
}

/** The number in a value that `readResponse` has read. */
export function numberIn(value: Json): number {
  return Number(fieldsOf(value)["number"]);
}
