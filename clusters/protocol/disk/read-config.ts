import { readFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { type ServerConfig, type ServerDisk, initialZxidSetting } from "../../../model/index.ts";
import { type ConfigProblem, type TextFile, flagFileNames } from "../../../model/configuration/index.ts";
import { serverConfigOf, versionInName } from "../../../model/server-config.ts";
import { decodeText } from "../../../model/text.ts";
import { javaProperties, javaTrim } from "../../../model/zoo-cfg.ts";
import { type ServerFolder, configurationName, placeOfServer } from "./server-folders.ts";

interface FoundFile extends TextFile {
  readonly path: string;
}

const usualNames = ["zoo.cfg", "zookeeper.properties"];
const initialZxidLine = new RegExp(String.raw`^[^#\n]*\b${initialZxidSetting}\s*=\s*(\d+)`, "m");

/** Finds a server's one zoo.cfg, the dynamic file that it names, and its flags. */
export function readConfig({
  place,
  nearbyFiles,
}: ServerFolder): Pick<ServerDisk, "config" | "firstCounter"> {
  const named = (isWanted: (name: string) => boolean): readonly FoundFile[] =>
    readTexts(nearbyFiles.filter((path) => isWanted(basename(path))));
  // Every tarball has the sample, and no server reads it.
  const all = named((name) => configurationName.test(name) && name !== "zoo_sample.cfg");
  const scripts = named((name) => flagFileNames.includes(name));
  if (all.length === 0 && scripts.length === 0) return {};

  // The file ".next" has members that were only proposed.
  const dynamicFiles = all.filter(({ name }) => /\.dynamic(?!\.next$)/.test(name));
  const configOf = (zooCfg: FoundFile | undefined): ServerConfig => {
    // A server reads the file beside its zoo.cfg. In a copy, it may have moved.
    const nearest = (wanted: string): FoundFile | undefined => {
      const found = named((name) => name === wanted);
      return found.find(({ path }) => zooCfg && dirname(path) === dirname(zooCfg.path)) ?? found[0];
    };
    // zoo.cfg has the path on the server's machine. The files may have been copied since, so only names count.
    const dynamic = zooCfg
      ? nearest(basename(valueIn(zooCfg, "dynamicConfigFile")))
      : newestFirst(dynamicFiles)[0];
    return serverConfigOf({
      zooCfg,
      dynamic,
      next: zooCfg && nearest(`${zooCfg.name}.dynamic.next`),
      otherDynamic: dynamicFiles.filter((each) => each.path !== dynamic?.path).map(({ text }) => text),
      flags: flagFileNames.flatMap((name) => nearest(name) ?? []),
    });
  };
  const [file, ...rivals] = likeliestFiles(
    all.filter(({ name }) => !name.includes(".dynamic")),
    place,
  );
  const initial = initialZxidLine.exec([file, ...scripts].map((each) => each?.text).join("\n"))?.[1];
  return {
    config: rivals.length === 0 ? configOf(file) : inCommon([file!, ...rivals], configOf),
    ...(initial !== undefined && { firstCounter: Number(initial) + 1 }),
  };
}

function valueIn({ text }: TextFile, name: string): string {
  return javaTrim(javaProperties(text)?.get(name) ?? "");
}

function newestFirst(files: readonly FoundFile[]): readonly FoundFile[] {
  return files.toSorted((a, b) => (versionInName(b.name) ?? 0) - (versionInName(a.name) ?? 0));
}

/** Of the nearest files: those with the usual name, or else those whose dataDir ends like the server's place. */
function likeliestFiles(files: readonly FoundFile[], place: string): readonly FoundFile[] {
  const placeOf = ({ path }: FoundFile): string => placeOfServer(dirname(path));
  const nearest = files.filter((file) => placeOf(file) === placeOf(files[0]!));
  const namesPlace = (file: FoundFile): boolean =>
    basename(placeOfServer(`/${valueIn(file, "dataDir")}`)) === basename(place);
  const usual = nearest.filter(({ name }) => usualNames.includes(name));
  return [usual, nearest.filter(namesPlace), nearest].find(({ length }) => length > 0) ?? [];
}

/** Any of these files may be the server's, so only what all of them say is known. */
function inCommon(files: readonly FoundFile[], configOf: (file: FoundFile) => ServerConfig): ServerConfig {
  const [first, ...others] = files.map(configOf) as [ServerConfig, ...ServerConfig[]];
  const differ = (part: (config: ServerConfig) => unknown): boolean =>
    others.some((other) => !isDeepStrictEqual(part(other), part(first)));
  const choice = `the choice between ${files.map(({ name }) => name).join(" and ")}`;
  const changesVoting = differ(({ membership, unmodelled }) => [membership?.key, unmodelled]);
  const changesLoading = differ(({ loading, unmodelled }) => [loading, unmodelled]);
  const problemOn = (release: string, id?: number): ConfigProblem | undefined => {
    const problems = [first, ...others].map((config) => config.problemOn(release, id));
    const worst = problems.find((each) => each && each.kind !== "external") ?? problems.find(Boolean);
    const isCertain = problems.every((each) => each?.kind === "refused");
    return worst?.kind === "refused" && !isCertain ? { ...worst, kind: "suspect" } : worst;
  };
  return {
    ...first,
    ...(differ(({ folders }) => folders) && { folders: undefined }),
    ...(changesVoting && { membership: undefined, isStandalone: undefined }),
    problemOn,
    unmodelled: {
      ...first.unmodelled,
      ...(changesVoting && { voting: choice }),
      ...(changesLoading && { loading: choice }),
    },
  };
}

/** Those that cannot be read are left out. */
function readTexts(paths: readonly string[]): readonly FoundFile[] {
  return paths.flatMap((path) => {
    try {
      const bytes = readFileSync(path);
      const isUtf16 = ["fffe", "feff"].includes(bytes.toString("hex", 0, 2));
      // Neither Java nor a shell skips the byte order mark of UTF-8, so it stays.
      return [{ path, name: basename(path), text: isUtf16 ? decodeText(bytes) : bytes.toString(), isUtf16 }];
    } catch {
      return [];
    }
  });
}
