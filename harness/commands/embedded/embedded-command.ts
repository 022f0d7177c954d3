import { randomBytes } from "node:crypto";
import { ServedCluster } from "../../../clusters/index.ts";
import { SeenMessages } from "../../run/seen-messages.ts";
import { print, printJson } from "../../terminal/command-line.ts";
import { withInterruption } from "../../terminal/interruption.ts";
import { unusablePort } from "../../terminal/ports.ts";
import { serveControl, type ControlServer } from "./control-server.ts";
import { RequestedFaults } from "./fault-control.ts";
import type { EmbeddedFlags } from "./flags.ts";

/** `zabcheck embedded`. Serves until the user ends it. Throws OperationError if a port cannot be used. */
export async function embeddedCommand(flags: EmbeddedFlags): Promise<void> {
  const { port, servers, observers } = flags;
  const seed = flags.seed ?? randomBytes(4).readUInt32BE();
  const cluster = new ServedCluster({ seed, port, servers, observers });
  const seen = new SeenMessages(cluster);
  await listening("--port", port, () => cluster.start());
  const faults = new RequestedFaults(cluster, seen);
  try {
    const random = await randomFaults(flags, seed, cluster, faults);
    const control = await listening("--control", flags.control, () => serveControl(faults, flags.control));
    try {
      await withInterruption(
        (interruption) => {
          // A caller may stop the command as soon as it has read the addresses.
          tell(cluster, control, flags);
          return Promise.race([untilAborted(interruption), random()]);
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

async function listening<T>(option: string, port: number, listen: () => Promise<T>): Promise<T> {
  try {
    return await listen();
  } catch (error) {
    // The port in use may be one of the later ones.
    if ((error as NodeJS.ErrnoException).syscall !== "listen") throw error;
    throw unusablePort((error as { readonly port?: number }).port ?? port, option, error);
  }
}

/** The function that applies the faults of `--faults` until the end; without any, it only waits. */
async function randomFaults(
  { faults: list }: EmbeddedFlags,
  seed: number,
  cluster: ServedCluster,
  control: RequestedFaults,
): Promise<() => Promise<void>> {
  if (list === undefined) return () => new Promise(() => undefined);
  const note = (line: string): void => void process.stderr.write(`${line}\n`);
  note(`seed ${seed}`);
  const { seededFaults } = await import("./seeded-faults.ts");
  return seededFaults({ list, seed, cluster, isStopping: () => control.stopping, tell: note });
}

function tell({ addresses, ports }: ServedCluster, { url }: ControlServer, { json }: EmbeddedFlags): void {
  if (json === true) return printJson({ connect: addresses, ports, control: url });
  print(addresses);
  print(`${url}faults`);
}

function untilAborted(interruption: AbortSignal): Promise<void> {
  return new Promise((resolve) => interruption.addEventListener("abort", () => resolve(), { once: true }));
}
