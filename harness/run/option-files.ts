import { existsSync } from "node:fs";
import { join } from "node:path";
import { parseSettings } from "../../clusters/index.ts";
import { readStored } from "../../model/formats/index.ts";
import { InputError, isRecord } from "../../model/index.ts";
import { runFiles } from "../../results/index.ts";
import { type Schedule, parseSchedule, scheduleForm } from "../schedules/schedule.ts";
import { readList, readTextFile } from "../io/files/json-file.ts";

/* Reads the options of a run that are given as a file, or as a list in JSON. Both throw InputError. */

/** Reads `--schedule`. It also takes the schedule of a stored run, from its directory or its manifest. */
export function readSchedule(given: unknown): Schedule {
  const isRunDirectory = typeof given === "string" && existsSync(join(given, runFiles.manifest));
  const path = isRunDirectory ? join(given, runFiles.manifest) : given;
  const { value, where } = readList(path, "--schedule", scheduleForm);
  if (!isRecord(value)) return parseSchedule(value, where);

  if (value["format"] === "zabcheck-trace")
    throw new InputError(
      `${where}: is a trace of a model, not a schedule`,
      `perform it with zabcheck replay ${where} --cluster embedded`,
    );
  if (isRecord(value["origin"]) && value["origin"]["kind"] === "trace")
    throw new InputError(
      `${where}: that run followed a trace, not a schedule`,
      "repeat it with zabcheck replay",
    );
  const stored =
    value["format"] === "zabcheck-run" ? readStored<typeof value>("manifest", value, { where }) : value;
  return parseSchedule(stored["schedule"] ?? stored, where);
}

/** The settings of a zoo.cfg, one `name=value` in each line. */
export function readConfiguration(given: unknown): readonly string[] {
  const hint = "expected a zoo.cfg, or a list of its lines";
  const isFile = typeof given === "string" && !given.startsWith("[");
  const lines = isFile ? [readTextFile(given, hint)] : readList(given, "--config", hint).value;
  if (!Array.isArray(lines)) throw new InputError("--config: is neither a file nor a list", hint);

  const settings = parseSettings(lines.join("\n"), isFile ? given : "--config");
  return Object.entries(settings).map(([name, value]) => `${name}=${value}`);
}
