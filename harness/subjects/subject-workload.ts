import { z } from "zod";
import { InputError } from "../../model/index.ts";
import { clientCommand, type Endpoint, type ServerName, type System } from "../../clusters/index.ts";
import { hintOfNames } from "../terminal/names.ts";
import { entry } from "../workloads/entry.ts";
import { programChecks, type ProgramWorkload } from "../workloads/program-checks.ts";
import { milliseconds } from "../workloads/options.ts";
import { root } from "../workloads/paths.ts";
import { make } from "../workloads/setup.ts";
import type { PreparedWorkload } from "../workloads/workload.ts";
import { SubjectClient } from "./client.ts";
import type { Mishap } from "./mishaps.ts";
import { tasks } from "./tasks.ts";

interface ProgramOptions {
  /** How long a client holds an exclusive resource, in ms; 0 for a random time. */
  readonly keepMs: number;
}

const programOptions = z.strictObject({ keepMs: milliseconds(0) });

/** The settings of a system become options of the workload. */
function optionsFor(system: System | undefined): z.ZodType<ProgramOptions> {
  const settings = Object.entries(system?.settings ?? {}).map(
    ([name, values]) => [name, z.enum(values).default(values[0])] as const,
  );
  return programOptions.extend(Object.fromEntries(settings)) as unknown as z.ZodType<ProgramOptions>;
}

const pollMs = 50;

export interface SubjectWish {
  /** A workload that programs can take part in. */
  readonly name: string;
  /** The command line that starts the program: "python my_election.py". By default, it is our client of the system. */
  readonly command?: string;
  readonly image?: string;
  /** What the program is a client of; by default, ZooKeeper. */
  readonly system?: System;
  readonly mishaps: readonly Mishap[];
  /** The texts of `--option name=value`. */
  readonly option: Readonly<Record<string, string>>;
  /** Where the servers listen, once they have started. */
  readonly endpoints: () => ReadonlyMap<ServerName, Endpoint>;
}

/**
 * A workload whose clients are copies of a third-party program (docs/programs.md). Throws InputError if no program can take
 * part in it.
 */
export function subjectWorkload(wish: SubjectWish): PreparedWorkload {
  const { name, image, mishaps, endpoints, system } = wish;
  const own = wish.command === undefined ? system : undefined;
  const command = own === undefined ? (wish.command ?? "") : clientCommand(own);
  const names = Object.keys(tasks);
  if (!names.includes(name))
    throw new InputError(`--subject: no program can take part in '${name}'`, hintOfNames(name, names));
  const task = tasks[name as ProgramWorkload];
  const path = `${root}/programs`;
  const clients: SubjectClient[] = [];
  const { prepare } = entry<ProgramOptions>({
    name,
    summary: "",
    options: optionsFor(own),
    async setup(session) {
      if (system !== undefined) return;
      await make(session, root, "");
      await make(session, path, "");
    },
    async work(worker, { keepMs, ...settings }) {
      const client = await SubjectClient.open(worker, {
        command,
        path: `${worker.world.cluster.folder ?? ""}${path}`,
        mishaps,
        keepMs,
        endpoints: endpoints(),
        ...(image === undefined ? {} : { image }),
        ...(own === undefined ? {} : { system: { name: own.name, settings } }),
      });
      clients.push(client);
      const suffering = client.suffer();
      while (!worker.world.stopping) await task.turn(client, worker);
      await suffering;
      return async () => {
        await task.settle(client, worker);
        client.noteUnanswered();
      };
    },
    async read(session) {
      await session.perform({ op: "getChildren", path }, { synced: true });
    },
    checks: programChecks[name as ProgramWorkload].checks,
  });
  return {
    ...prepare(wish.option),
    hasPrograms: true,
    async begun(world) {
      const isReady = (): boolean =>
        clients.length === world.options.workers && clients.every(({ hasStarted }) => hasStarted);
      while (!isReady() && !world.stopping) await world.sleep(pollMs);
    },
    async end() {
      await Promise.all(clients.map((client) => client.close()));
    },
  };
}
