/*
 * Real servers take a path of the model `zookeeper`, and are compared with it at each checkpoint
 * (../../schedules/from-model/checkpoints.ts). The comparison uses the model's names and zxids, in which 1:1
 * stands for all that was written before the path.
 */
import { type Trace, buildModel, namedWalk, traceOf } from "../../../checkers/models/index.ts";
import { type Verdict, violatedWith } from "../../../checkers/verdicts/verdict.ts";
import {
  type Event,
  InputError,
  counterOf,
  defaultRelease,
  epochOf,
  faultEvents,
  fieldsOf,
  knownRelease,
  makeZxid,
  plural,
} from "../../../model/index.ts";
import {
  coveringPaths,
  describeModelZxid,
  takePath,
  zookeeperModel,
} from "../../../model/zookeeper/index.ts";
import { moverPrefix } from "../../clients/scripted-client.ts";
import { type ClientResponse, type TranslatedSchedule, translate } from "../../schedules/from-model/index.ts";
import { type LogReading, logsProcess } from "../../schedules/read-logs.ts";
import { scriptedClientsIn } from "../../schedules/schedule.ts";
import { hintOfNames } from "../../io/terminal/names.ts";
import { sameHistory } from "./same-history.ts";
import { declared, conclude, undecided, type CheckReport } from "../../../checkers/index.ts";

export const sameLogs = "same-logs";

/** One of the built-in paths, in the model of this release. Throws InputError. */
export function builtInTrace(name: string, release: string): Trace {
  if (!Object.hasOwn(coveringPaths, name))
    throw new InputError(`unknown path '${name}'`, hintOfNames(name, Object.keys(coveringPaths)));
  const path = coveringPaths[name]!;
  const model = buildModel(zookeeperModel, {
    parameters: { ...path.parameters, release: knownRelease(release) ?? release },
  });
  const steps = takePath(model, path);
  if (typeof steps === "string")
    throw new InputError(
      `the path ${name} needs the step ${steps}, which ${release} lacks`,
      "use the newest release",
    );
  return traceOf(model, null, namedWalk(model, name, steps));
}

/** Throws InputError if stock servers cannot take the path. */
export function scheduleOfTrace({ parameters, counterexample }: Trace): TranslatedSchedule {
  const translation = translate(parameters, counterexample, true);
  if ("steps" in translation) return translation;
  throw new InputError(
    `stock servers cannot take this path, as ${translation.obstacle}`,
    "explore with fewer kinds of faults, or with another seed",
  );
}

/** What one side has at each checkpoint, as lines that can be compared. */
type Lines = readonly (readonly string[])[];

/**
 * The verdicts `same-history` and `same-logs`. A schedule cannot force every path exactly, so a difference is
 * `unknown`. It is a violation only for a built-in path on the newest release, which is known to agree.
 */
export function compareServers(
  trace: Trace,
  schedule: TranslatedSchedule,
  history: readonly Event[],
): readonly Verdict[] {
  const { checkpoints, steps } = schedule;
  const real = observe(schedule, history);
  const isExact =
    Object.hasOwn(coveringPaths, trace.counterexample.property) &&
    [real.release, trace.parameters["release"]].every((release) => release === defaultRelease);

  const compare = (
    what: string,
    expected: Lines,
    found: Lines,
    skipped: number,
  ): Omit<CheckReport, "name"> => {
    for (const [at, { before }] of checkpoints.entries()) {
      if (found[at] === undefined) {
        const detail = `The servers left the path before ${before}${describeStall(history)}.`;
        return { failure: undecided(detail), detail, covered: at };
      }
      const difference = firstDifference(expected[at]!, found[at]);
      if (difference === undefined) continue;
      const detail = `The first difference is before ${before}. The ensemble has: ${difference.ensemble}. The model has: ${difference.model}. Names and zxids are the model's.`;
      return {
        failure: (isExact ? violatedWith : undecided)(detail),
        detail,
        covered: at,
        evidence: difference,
      };
    }
    const examined = expected.flat().length;
    const rest = skipped === 0 ? "" : `; skipped ${plural(skipped, what)} that a thread was still writing`;
    const detail = `no difference from the model in ${plural(examined, what)}, at ${plural(checkpoints.length, "checkpoint")}${rest}`;
    return { detail, covered: examined, coverage: { examined, skipped } };
  };

  // Without a writer there is no znode, so the reader sends nothing.
  const hasZnodes = scriptedClientsIn({ faults: [], steps }) > 1;
  const responses = checkpoints.map((each) =>
    (hasZnodes ? each.responses : []).map((response) => responseLine(response, describeModelZxid)),
  );
  const logs = checkpoints.map(({ disks }) =>
    [...disks].map(([server, disk]) => diskLine(server, disk.log.slice(1).map(describeModelZxid), disk)),
  );
  const busyLogs = checkpoints.length * schedule.cast.size - logs.flat().length;
  return [
    conclude({
      ...declared(sameHistory),
      meaning: "Clients get the model's responses, with its zxids and in its order.",
      ...compare("response", responses, real.responses, 0),
    }),
    conclude({ ...declared(sameLogs), ...compare("log", logs, real.logs, busyLogs) }),
  ];
}

function describeStall(history: readonly Event[]): string {
  const step = fieldsOf(faultEvents(history).find(({ action }) => action === "failed")?.plan)["step"];
  return step === undefined ? "" : `, at the step '${String(step)}'`;
}

function firstDifference(expected: readonly string[], found: readonly string[]) {
  const longer = expected.length > found.length ? expected : found;
  const at = longer.findIndex((_, index) => expected[index] !== found[index]);
  return at === -1 ? undefined : { model: expected[at] ?? "nothing", ensemble: found[at] ?? "nothing" };
}

/** The real side, for the checkpoints that the run has reached. */
function observe(
  { checkpoints, cast }: TranslatedSchedule,
  history: readonly Event[],
): { responses: Lines; logs: Lines; release?: string | undefined } {
  const marks = history.filter(({ process }) => process === logsProcess);
  const [start, ...readings] = marks.map(({ value }) => value as LogReading);
  if (start === undefined) return { responses: [], logs: [] };

  const names = new Map(Object.entries(start.letters).map(([letter, server]) => [server, cast.get(letter)!]));
  const firstEpoch = start.disks[0]!.currentEpoch;
  const base = Math.max(makeZxid(firstEpoch, 0), ...start.disks.flatMap(({ log }) => log));
  const modelEpoch = (epoch: number): number => epoch - firstEpoch + 1;
  const show = (zxid: number): string =>
    epochOf(zxid) === firstEpoch ? `1:${zxid - base + 1}` : `${modelEpoch(epochOf(zxid))}:${counterOf(zxid)}`;

  const logs = readings.map(({ disks }, at) =>
    [...checkpoints[at]!.disks.keys()].map((name) => {
      const disk = disks.find(({ server }) => names.get(server) === name);
      if (disk === undefined) return `no disk of ${name}`;
      const epochs = {
        acceptedEpoch: modelEpoch(disk.acceptedEpoch),
        currentEpoch: modelEpoch(disk.currentEpoch),
      };
      // An old transaction that is logged again must show, so only the old beginning is left out.
      const first = disk.log.findIndex((zxid) => zxid > base);
      return diskLine(name, first === -1 ? [] : disk.log.slice(first).map(show), epochs);
    }),
  );
  const responses = readings.map((_, at) =>
    responsesIn(history.slice(history.indexOf(marks[at]!), history.indexOf(marks[at + 1]!))).map(
      ({ to, server, zxids }) =>
        responseLine({ to, server: names.get(server)!, zxids: zxids.filter((zxid) => zxid > base) }, show),
    ),
  );
  return { responses, logs, release: knownRelease(/\d+\.\d+\.\d+/.exec(start.version)?.[0] ?? "") };
}

/** The model has no responses for the client whose session moves, so they are left out. */
function responsesIn(events: readonly Event[]): readonly ClientResponse[] {
  const responses: (ClientResponse & { zxids: number[] })[] = [];
  let firstPath: unknown;
  for (const { type, f, value, server = "" } of events) {
    if (type !== "ok") continue;
    const { path, data, stat } = fieldsOf(value);
    const zxid = Number(fieldsOf(stat)["mzxid"]);
    if (f === "setData" && !String(data).startsWith(moverPrefix))
      responses.push({ to: "write", server, zxids: [zxid] });
    if (f !== "getData") continue;
    // One read of the model gets each znode in turn.
    firstPath ??= path;
    if (path === firstPath) responses.push({ to: "read", server, zxids: [] });
    responses.findLast(({ to }) => to === "read")!.zxids.push(zxid);
  }
  return responses;
}

function responseLine({ to, server, zxids }: ClientResponse, show: (zxid: number) => string): string {
  const list = zxids
    .toSorted((a, b) => a - b)
    .map(show)
    .join(" ");
  return to === "write" ? `${server} acknowledges ${list}` : `a read at ${server} sees [${list}]`;
}

function diskLine(
  server: string,
  log: readonly string[],
  { acceptedEpoch, currentEpoch }: { readonly acceptedEpoch: number; readonly currentEpoch: number },
): string {
  return `${server} with the log [${log.join(" ")}], acceptedEpoch ${acceptedEpoch} and currentEpoch ${currentEpoch}`;
}
