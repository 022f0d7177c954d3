import { join } from "node:path";
import { InputError } from "../../../model/index.ts";
import { zookeeperModel } from "../../../model/zookeeper/index.ts";
import { describeServers } from "../../hunt/find-report.ts";
import { hunt } from "../../hunt/hunt.ts";
import { HuntJournal } from "../../hunt/journal.ts";
import type { Strategy } from "../../hunt/message-orders.ts";
import { hintOfNames } from "../../terminal/names.ts";
import { exitWith, print, printJson } from "../../terminal/command-line.ts";
import { withInterruption } from "../../terminal/interruption.ts";
import { makeProgress } from "../../terminal/progress.ts";
import type { HuntFlags } from "./options.ts";

/** `zabcheck hunt`. Exits with 1 if something was found. Throws InputError. */
export async function huntCommand({
  release,
  time,
  memory,
  servers,
  results,
  json,
}: HuntFlags): Promise<void> {
  const { release: known } = zookeeperModel.parameters;
  if (known?.kind === "choice" && !known.choices.includes(release))
    throw new InputError(
      `--release: the model does not know ${release}`,
      hintOfNames(release, known.choices),
    );
  const journal = HuntJournal.open(join(results, "hunts", release), release);
  const progress = await makeProgress();
  const request = {
    ...{ release, results, timeMs: time, withServers: servers },
    ...(memory === undefined ? {} : { memoryBytesMax: memory }),
  };
  await withInterruption(
    (signal) => hunt(journal, request, progress, signal),
    progress.note,
    "ending the run",
  );
  progress.done();
  if (json === true) printJson({ ...journal.content, folder: journal.folder });
  else for (const line of linesOf(journal)) print(line);
  exitWith(journal.content.finds.length > 0 ? "violated" : "unknown");
}

function linesOf({ folder, content }: HuntJournal): readonly string[] {
  const { explored, finds, drawn, release } = content;
  const complete = explored.filter(({ ending }) => ending === "complete").length;
  const byStrategy = (["delays", "priorities"] as const).map((strategy) =>
    describeStrategy(content, strategy),
  );
  return [
    ...finds.map(
      ({ name, property, onServers }) =>
        `found     ${name} (${property}); on servers: ${describeServers(onServers)}; ${join(folder, name, "report.md")}`,
    ),
    ...(finds.length === 0 ? [`nothing found on ${release}`] : []),
    `explored  ${explored.length} times within growing bounds, ${complete} of them completely`,
    ...(drawn.length === 0 ? ["drawn     no orders of messages on real servers"] : byStrategy),
    `continues from ${folder} when it is called again`,
  ];
}

function describeStrategy({ drawn }: HuntJournal["content"], strategy: Strategy): string {
  const own = drawn.filter((each) => each.strategy === strategy);
  const shown = own.filter(({ finds }) => finds.length > 0).length;
  const seconds = own.reduce((sum, each) => sum + each.seconds, 0);
  return `drawn     ${own.length} orders of messages by ${strategy} in ${seconds} s, ${shown} of which showed a defect`;
}
