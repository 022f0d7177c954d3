import { checkConfiguration } from "../../checkers/index.ts";
import {
  changed,
  configurationModel,
  readerDecisions,
  writerDecisions,
  type ConfigurationVariant,
  type ReaderState,
  type WriterState,
} from "../../model/recipes/index.ts";
import { ClientOperations } from "../clients/client-operations.ts";
import { createIfAbsent } from "../clients/create-if-absent.ts";
import { RecipeClient } from "../clients/recipe-client.ts";
import type { Worker } from "../clients/worker.ts";
import type { ProgramClient } from "./programs/client.ts";
import type { ResponseShape } from "./programs/lines.ts";
import { type ProgramTask, turnRestMs } from "./programs/task.ts";
import { progress } from "./checks.ts";
import { dataBytes, milliseconds } from "./options.ts";
import { type Settle, type Workload, padToBytes, root, type Check } from "./workload.ts";

/*
 * One client keeps writing increasing numbers to a configuration, and all others read it. After all faults
 * are undone, the writer makes a last update, and each reader must *catch up* with it. There are two modes:
 *
 * - Normally, zabcheck's own clients take part (`runWriter`, `runReader`). A state machine from model/recipes
 *   chooses their requests, and a `RecipeClient` sends them. A reader is in the phase "settled" when it has
 *   read a value and waits for its watch.
 * - If a third-party program is tested, its copies are the clients (`programTask`).
 */

const configurationParent = `${root}/configuration`;

const configurationPath = `${configurationParent}/current`;

export interface ConfigurationOptions {
  /** The longest pause between two updates, in ms. */
  readonly restMs: number;
  /** The size of a configuration in bytes. */
  readonly size: number;
}

const configurationSeen: Check = {
  name: "configuration",
  run: (history) => checkConfiguration(history),
};

const pollMs = 50;
/** The pause between two looks of a reader in the final phase. */
const catchUpPauseMs = 100;
/** The number of the one client that writes. */
const writerNumber = 0;
/** The version and the number of a configuration that was never written. */
const unwritten = -1;

/**
 * The value that was written, in the form that `checkConfiguration` expects. Programs need not show the
 * znode's version.
 */
const readResponse: ResponseShape = {
  expected: 'the number that was written last, such as {"value": 7}, or null if there is none',
  accepts: (value) => value === null || typeof value === "number",
  read: (value) => ({ version: Number(value ?? unwritten), number: Number(value ?? unwritten) }),
};

/** What somebody else's programs do: the first writes increasing numbers, and all others read them. */
const programTask: ProgramTask = {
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
  // `readResponse.read` has given the value this form.
  await client.catchUp(
    "read",
    readResponse,
    (value) => (value as { number: number }).number === lastWrite.acknowledgedNumber,
  );
}

/**
 * A configuration in a znode. The first client updates it, and all others follow it with a watch. At the end,
 * when nobody writes, every reader must have the last version.
 */
export const configuration: Workload<ConfigurationOptions> = {
  name: "configuration",
  summary: "a znode that one client writes and all others keep with a watch: no update is missed forever",
  options: {
    restMs: milliseconds(40),
    size: dataBytes,
  },
  recipe: configurationModel,
  variants: Object.keys(configurationModel.variants!),

  async setup(session) {
    for (const path of [root, configurationParent]) await createIfAbsent(session, path, "");
  },

  work(worker, options) {
    const writing = worker.context.shared("configuration", () => ({ isOver: false }));
    return worker.number === writerNumber ? runWriter(worker, options, writing) : runReader(worker, writing);
  },

  async read(session) {
    await session.perform({ op: "getData", path: configurationPath }, { synced: true, final: true });
  },

  functions: ["write", "read", "catch-up"],
  checks: [configurationSeen, progress],
  programs: {
    task: programTask,
    functions: ["write", "read", "catch-up"],
    check: { name: "configuration", run: checkConfiguration },
  },
};

/** Tells the readers when the writer has made its last update. */
interface Writing {
  isOver: boolean;
}

async function runWriter(worker: Worker, options: ConfigurationOptions, writing: Writing): Promise<Settle> {
  const { random, context } = worker;
  const operations = new ClientOperations(worker);
  const client = new RecipeClient(worker, {
    decisions: changed(writerDecisions(configurationPath), changesOf(worker).writer),
    onDecision: (state: WriterState, before: WriterState) => {
      if (before.phase !== "idle" && state.phase === "idle") operations.ok(client.session.id);
    },
  });
  let writes = 0;
  const update = async (): Promise<void> => {
    if (client.state.phase === "idle") {
      const number = writes++;
      operations.invoke("write", number);
      client.command("write", padToBytes(`${number}`, options.size));
    }
    await client.run(({ phase }) => phase === "idle");
  };
  while (await worker.pace()) {
    await update();
    await context.sleep(random.between(0, options.restMs));
  }
  return async () => {
    // The first call may only finish an update that began under faults. The second is certainly a new one.
    await update();
    await update();
    writing.isOver = true;
    await client.close();
  };
}

const changesOf = ({ changes }: Worker): ConfigurationVariant => changes;

/**
 * Follows the configuration, and records each of the recipe's reads as an operation. At the end, it waits for
 * the writer, and records a single "catch-up" that lasts until the recipe has the last version. Nothing but
 * its watch makes the recipe read again, so a reader that has lost its watch never completes that.
 */
async function runReader(worker: Worker, writing: Writing): Promise<Settle> {
  const { context } = worker;
  const operations = new ClientOperations(worker);
  let isCatchingUp = false;
  const client = new RecipeClient(worker, {
    decisions: changed(readerDecisions(configurationPath), changesOf(worker).reader),
    onDecision: (state: ReaderState) => {
      if (isCatchingUp) return;
      if (state.phase === "reading" && operations.open === undefined) operations.invoke("read");
      if (state.phase === "settled" && operations.open !== undefined)
        operations.ok(client.session.id, valueOf(state));
    },
  });
  client.command("read");
  while (!context.stopping) await client.runFor(Infinity);

  return async () => {
    while (!writing.isOver && !context.stopping) await client.runFor(catchUpPauseMs);
    await client.run(({ phase }) => phase === "settled");
    if (operations.open !== undefined) operations.info("time is up");

    isCatchingUp = true;
    operations.invoke("catch-up");
    while (!context.stopping && !(await hasLatestVersion(client))) await client.runFor(catchUpPauseMs);
    const { state } = client;
    if (!context.stopping && state.phase === "settled") operations.ok(client.session.id, valueOf(state));
    await client.close();
  };
}

function valueOf({ version, data }: Extract<ReaderState, { phase: "settled" }>): {
  readonly version: number;
  readonly number: number;
} {
  return { version, number: version === unwritten ? unwritten : Number.parseInt(data, 10) };
}

/** True if a synced read shows what the reader has. */
async function hasLatestVersion(client: RecipeClient<ReaderState, "read">): Promise<boolean> {
  if (client.state.phase !== "settled") return false;
  const read = await client.session.perform({ op: "exists", path: configurationPath }, { synced: true });
  // A watch event may have changed the state during the read, so it is looked at again.
  const { state } = client;
  if (state.phase !== "settled") return false;
  if (read.type === "fail") return read.error === "NoNode" && state.version === unwritten;
  return read.type === "ok" && read.response.result.stat?.version === state.version;
}
