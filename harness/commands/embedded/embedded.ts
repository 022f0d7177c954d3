import { randomBytes } from "node:crypto";
import type { Command } from "commander";
import { ServedCluster } from "../../../clusters/index.ts";
import type { EventDraft } from "../../../model/index.ts";
import type { AtomicFile, HistoryRecorder } from "../../../results/index.ts";
import { RequestedFaults } from "../../schedules/requested-faults.ts";
import { SeenMessages } from "../../schedules/seen-messages.ts";
import { printNote, integerBetween, parseSeed, printJson, print } from "../../io/terminal/command-line.ts";
import { withInterruption } from "../../io/terminal/interruption.ts";
import { OutputOption } from "../../io/terminal/output-option.ts";
import { unusablePort } from "../../io/terminal/ports.ts";
import { type ControlServer, serveControl } from "./control-server.ts";

/** The options of `zabcheck embedded`. */
interface EmbeddedFlags {
  readonly port: number;
  readonly control: number;
  readonly servers: number;
  readonly observers: number;
  readonly faults?: string;
  readonly seed?: number;
  readonly record?: string;
  readonly json?: true;
}

const portMax = 65_535;
const votersMax = 9;
const observersMax = 9;

/** `zabcheck embedded`: a ZooKeeper ensemble for the tests of applications. */
export function defineEmbedded(command: Command): void {
  command
    .option(
      "--port <number>",
      "port of the first server on the loopback interface; the others use the following ports; 0 picks free ports",
      integerBetween(0, portMax - votersMax - observersMax),
      2181,
    )
    .option(
      "--control <number>",
      "port for faults over HTTP; 0 takes a free one",
      integerBetween(0, portMax),
      0,
    )
    .option("--servers <number>", "number of voting servers", integerBetween(1, votersMax), 3)
    .option("--observers <number>", "number of observers", integerBetween(0, observersMax), 0)
    .option(
      "--faults <list>",
      "apply random faults, such as partition,kill,lose-reply (see zabcheck faults --cluster embedded)",
    )
    .option("--seed <number>", "seed of the random faults (default: a random one, printed)", parseSeed)
    .addOption(
      new OutputOption(
        "--record",
        "embeddedHistory",
        "write the history of all clients, for zabcheck check FILE",
      ),
    )
    .option("--json", "print the addresses as one JSON object")
    .addHelpText(
      "after",
      `
It prints what a client connects to, and then the address for faults. Everything is in memory and gone when it ends.

Examples:
  zabcheck embedded --control 2180
  curl -d 'kill leader' http://127.0.0.1:2180/faults
  curl -d 'expire all' http://127.0.0.1:2180/faults
  curl -X DELETE http://127.0.0.1:2180/faults
  zabcheck embedded --faults kill,pause --seed 7

All of it: docs/embedded.md`,
    )
    .action(embeddedCommand);
}

/** `zabcheck embedded`. Serves until the user ends it. Throws OperationError if a port cannot be used. */
async function embeddedCommand(flags: EmbeddedFlags): Promise<void> {
  const seed = flags.seed ?? randomBytes(4).readUInt32BE();
  const recording = flags.record === undefined ? undefined : await openRecording(flags.record);
  using recordFile = recording?.file;
  const cluster = makeServedCluster(flags, seed, recording?.recorder);
  const seenMessages = new SeenMessages(cluster);
  await withPortError("--port", flags.port, () => cluster.start());
  const faults = new RequestedFaults(cluster, seenMessages);
  try {
    const applyRandomFaults = await prepareRandomFaults(flags, seed, cluster, faults);
    const control = await withPortError("--control", flags.control, () =>
      serveControl(faults, flags.control),
    );
    try {
      // An earlier recording stays if the ensemble cannot start.
      recordFile?.commit();
      await withInterruption(
        (interruption) => {
          // A caller may stop the command as soon as it has read the addresses.
          printAddresses(cluster, control, flags);
          return Promise.race([untilAborted(interruption), applyRandomFaults()]);
        },
        () => undefined,
      );
    } finally {
      faults.stop();
      await control.close();
    }
  } finally {
    await cluster.stop();
  }
}

function makeServedCluster(
  { port, servers, observers }: EmbeddedFlags,
  seed: number,
  recorder: HistoryRecorder | undefined,
): ServedCluster {
  // `record` and the cluster refer to each other, because each event gets its time from the cluster's clock.
  const record =
    recorder && ((event: EventDraft): void => void recorder.append({ time: cluster.clock.now(), ...event }));
  const cluster: ServedCluster = new ServedCluster({ seed, port, servers, observers, record });
  return cluster;
}

/** The recorder writes each event at once. Its code is loaded only for `--record`. */
async function openRecording(path: string): Promise<{ file: AtomicFile; recorder: HistoryRecorder }> {
  const { HistoryRecorder, openOutput } = await import("../../../results/store/index.ts");
  const file = openOutput(path, "embeddedHistory");
  const writesAtOnce = true;
  const header = { type: { as: "zookeeper" }, source: "embedded" } as const;
  return { file, recorder: new HistoryRecorder(file, writesAtOnce, header) };
}

async function withPortError<T>(option: string, port: number, listen: () => Promise<T>): Promise<T> {
  try {
    return await listen();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall !== "listen") throw error;
    // The port in use may be one of the later ones.
    throw unusablePort((error as { readonly port?: number }).port ?? port, option, error);
  }
}

/**
 * Validates `--faults`, and returns the function that applies them until the end. Without `--faults`, that
 * function never resolves, so only an interruption ends the command.
 */
async function prepareRandomFaults(
  { faults: list }: EmbeddedFlags,
  seed: number,
  cluster: ServedCluster,
  requestedFaults: RequestedFaults,
): Promise<() => Promise<void>> {
  if (list === undefined) return () => new Promise(() => undefined);
  printNote(`seed ${seed}`);
  const { seededFaults } = await import("./seeded-faults.ts");
  return seededFaults({ list, seed, cluster, isStopping: () => requestedFaults.stopping, log: printNote });
}

function printAddresses(
  { addresses, ports }: ServedCluster,
  { url }: ControlServer,
  { json }: EmbeddedFlags,
): void {
  if (json === true) return printJson({ connect: addresses, ports, control: url });
  print(addresses);
  print(`${url}faults`);
}

function untilAborted(interruption: AbortSignal): Promise<void> {
  return new Promise((resolve) => interruption.addEventListener("abort", () => resolve(), { once: true }));
}
