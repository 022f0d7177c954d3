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
import { configurationTask, unwritten, writerNumber } from "./programs/configuration-task.ts";
import { progress } from "./checks.ts";
import { dataBytes, milliseconds } from "./options.ts";
import { type Settle, type BuiltInWorkload, padToBytes, root, type Check } from "./workload.ts";

/*
 * One client keeps writing increasing numbers to a configuration, and all others read it. After all faults
 * are undone, the writer makes a last update, and each reader must *catch up* with it. There are two modes:
 *
 * - Normally, zabcheck's own clients take part (`runWriter`, `runReader`). A state machine from model/recipes
 *   chooses their requests, and a `RecipeClient` sends them. A reader is in the phase "settled" when it has
 *   read a value and waits for its watch.
 * - If a third-party program is tested, its copies are the clients (`configurationTask`).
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

/** The pause between two looks of a reader in the final phase. */
const catchUpPauseMs = 100;

/**
 * A configuration in a znode. The first client updates it, and all others follow it with a watch. At the end,
 * when nobody writes, every reader must have the last version.
 */
export const configuration: BuiltInWorkload<ConfigurationOptions> = {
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
    task: configurationTask,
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
