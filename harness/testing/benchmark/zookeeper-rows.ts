import { type EventDraft, type Random, fieldsOf } from "../../../model/index.ts";
import { loads, readsAndWrites, turnsAtLock } from "./loads.ts";
import { type Command, type Row, script, zabcheck } from "./row.ts";
import { type HistoryOptions, type Load, captureFile, diskFolders, historyFile } from "./traffic-files.ts";

/* `check` with the histories and captures of ZooKeeper. */

function loadRows(options: HistoryOptions, names: RegExp): readonly Row[] {
  return Object.entries(loads)
    .filter(([name]) => names.test(name))
    .map(([name, [size, load]]) => ({
      name: `check zookeeper${options.isPartial === true ? ", partial" : ""}: ${name}`,
      size,
      prepare: (each, random) => zabcheck("check", historyFile(load(each, random), options)),
    }));
}

function changedRow(name: string, exit: number, change: (event: EventDraft) => EventDraft): Row {
  return {
    name: `check zookeeper, ${name}: operations`,
    size: 5000,
    exits: [exit],
    prepare: (size, random) => zabcheck("check", historyFile(readsAndWrites(size, random), { change })),
  };
}

function busyEnsemble(requests: number, random: Random): Load {
  return readsAndWrites(requests, random, {
    clients: random.between(300, 1000),
    znodes: 2000,
    watching: 0.3,
  });
}

function fromPipe(capture: string, command: Command): Command {
  return script(`import { spawnSync } from "node:child_process";
    const words = ${JSON.stringify(["-c", `cat ${capture} | "$@"`, "sh", process.execPath, ...command])};
    process.exitCode = spawnSync("sh", words, { stdio: "inherit" }).status;`);
}

const election = ["--election", "/app/lock"];

export const zookeeperRows: readonly Row[] = [
  ...loadRows({}, /./),
  ...loadRows({ isPartial: true }, /^operations$|children|at once/),
  changedRow("without zxids", 2, ({ zxid: _zxid, ...event }) => event),
  changedRow("with wrong reads", 1, (event) =>
    event.f === "getData" && event.type === "ok"
      ? { ...event, value: { ...fieldsOf(event.value), data: "wrong" } }
      : event,
  ),
  {
    name: "check zookeeper --report: operations",
    size: 10_000,
    prepare: (size, random) =>
      zabcheck("check", historyFile(readsAndWrites(size, random)), "--report", "report.html"),
  },
  {
    name: "check zookeeper --election: turns at a lock",
    size: 2000,
    prepare: (size, random) =>
      zabcheck("check", historyFile(turnsAtLock(size, random), { isPartial: true }), ...election),
  },
  {
    name: "check a capture, busy: requests",
    size: 20_000,
    prepare: (size, random) => zabcheck("check", captureFile(busyEnsemble(size, random))),
  },
  {
    name: "check a capture, busy and live: requests",
    size: 100_000,
    prepare: (size, random) => fromPipe(captureFile(busyEnsemble(size, random)), zabcheck("check", "-")),
  },
  {
    name: "check a capture --logs: requests",
    size: 10_000,
    prepare(size, random) {
      const load = (): Load => busyEnsemble(size, random.fork("twice"));
      return zabcheck("check", captureFile(load()), "--logs", diskFolders(load())[0]!);
    },
  },
  {
    name: "check a capture --election: turns at a lock",
    size: 2000,
    prepare: (size, random) => zabcheck("check", captureFile(turnsAtLock(size, random)), ...election),
  },
  {
    name: "library, checkZookeeper: operations",
    size: 10_000,
    prepare: (size, random) =>
      script(`import { checkZookeeper, readHistory } from "zabcheck/checkers";
        const { events } = await readHistory("${historyFile(readsAndWrites(size, random))}");
        process.exitCode = Number(checkZookeeper(events).some(({ verdict }) => verdict !== "holds"));`),
  },
];
