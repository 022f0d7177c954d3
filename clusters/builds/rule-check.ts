import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { OperationError } from "../../model/index.ts";
import { cachedFolder } from "../host-tools/cache.ts";
import { oneLine } from "../host-tools/tool.ts";
import { bytemanVersion } from "./byteman.ts";
import { digestOf } from "./jars.ts";

/** Runs Java with a build and Byteman on its class path, and `files` in its working folder. Returns its output. */
export type RunJava = (words: readonly string[], files: ReadonlyMap<string, Buffer>) => Promise<string>;

interface CheckedBuild {
  /** For messages. */
  readonly name: string;
  /** It must stand for the jars and for Java, because the report is cached under it. */
  readonly id: string;
  readonly java: RunJava;
}

/** Byteman's first complaint about one of the checked texts; undefined if it fits. */
export type ComplaintAbout = (rules: string) => string | undefined;

const checker = ["-XX:TieredStopAtLevel=1", "org.jboss.byteman.check.TestScript"];

/** Lets Byteman check texts of rules against a build. Throws OperationError. */
export async function checkRules(
  { name, id, java }: CheckedBuild,
  texts: readonly string[],
): Promise<ComplaintAbout> {
  const pathOf = (rules: string): string => `rules-${texts.indexOf(rules)}.btm`;
  const files = new Map(texts.map((rules) => [pathOf(rules), Buffer.from(rules)]));
  const words = [...checker, ...files.keys()];
  const fill = async (into: string): Promise<void> =>
    writeFileSync(join(into, "report.txt"), complaintsIn(await java(words, files), name).join("\n"));
  const digest = digestOf(JSON.stringify([id, bytemanVersion, words, texts]));
  const folder = await cachedFolder(`rules-${digest}`, () => {}, fill);
  const complaints = readFileSync(join(folder, "report.txt"), "utf8").split("\n");
  return (rules) =>
    complaints
      .find((line) => line.includes(pathOf(rules)))
      ?.replaceAll(/^\w+ : | (loaded from )?rules-\d+\.btm( : $)?/g, "");
}

/** Throws OperationError unless the checker has come to its summary. */
function complaintsIn(output: string, build: string): readonly string[] {
  const lines = output.split("\n");
  if (lines.some((line) => line.startsWith("TestScript: ")))
    return lines.flatMap((line, at) => (/^(ERROR|WARNING) /.test(line) ? line + causeIn(lines[at + 1]) : []));
  const reason = lines.find((line) => /^(Exception in thread|Error)/.test(line)) ?? oneLine(output);
  throw new OperationError(
    "patches",
    `Byteman cannot check its rules against ${build}: ${reason}`,
    "does the build need a newer Java, or a jar that it lacks?",
  );
}

/** The message of the exception that may follow a complaint, without the place, which the complaint has. */
function causeIn(line = ""): string {
  const message = /^[\w.]+(?:Exception|Error): (?:\S+ : )?(.*?)(?: file rules-.*| for method .*)?$/.exec(
    line,
  )?.[1];
  return message === undefined ? "" : `: ${message}`;
}
