import { includesChange } from "../releases.ts";
import { javaProperties } from "../zoo-cfg.ts";

export interface TextFile {
  readonly name: string;
  /** With its byte order mark, if it has one in UTF-8. */
  readonly text: string;
  readonly isUtf16?: boolean;
}

/** A line of a file, or a flag. */
export interface Setting {
  readonly file: string;
  readonly name: string;
  readonly value: string;
}

export type Settings = ReadonlyMap<string, Setting>;

/** A zoo.cfg or a dynamic file. */
export interface SettingsFile extends Omit<TextFile, "text"> {
  /** The values keep their trailing blanks, because some parsers of ZooKeeper do. */
  readonly lines: Settings;
  readonly hasMalformedEscape: boolean;
}

/** What speaks against a start with some settings. */
export interface ConfigProblem {
  /**
   * "refused": the server exits. "suspect": it exits or cannot work, unless something differs that was not
   * given. "external": the settings are in order, and the start depends on a file or a service that they name.
   */
  readonly kind: "refused" | "suspect" | "external";
  readonly file: string;
  readonly reason: string;
  /** A sentence without its full stop. */
  readonly remedy?: string | undefined;
}

export type Problems = Generator<ConfigProblem, void>;

export function refused(file: string, reason: string, remedy: string): ConfigProblem {
  return { kind: "refused", file, reason, remedy };
}

export function suspect(file: string, reason: string, remedy?: string): ConfigProblem {
  return { kind: "suspect", file, reason, remedy };
}

export function settingsFileOf({ text, ...file }: TextFile): SettingsFile {
  const properties = javaProperties(text);
  const lines = [...(properties ?? [])].map(([name, value]) => ({ file: file.name, name, value }));
  return {
    ...file,
    lines: new Map(lines.map((line) => [line.name, line])),
    hasMalformedEscape: properties === undefined,
  };
}

const quotedLengthMax = 60;

/** Shows the characters that an editor hides, since they are often the mistake. */
export function quoted(value: string): string {
  const short = value.length > quotedLengthMax ? `${value.slice(0, quotedLengthMax)}...` : value;
  const escape = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return JSON.stringify(short).replaceAll(/[^ -~]/g, escape);
}

type ParserBehavior =
  | "hasDynamicMembers"
  | "limitsHeap"
  | "refusesEqualPorts"
  | "hasSeveralAddresses"
  | "trimsRole"
  | "enforcesSchemes"
  | "hasOracle"
  | "hasPortZero"
  | "hasSecurePortInLine"
  | "choosesNetty";

const firstReleases: Record<ParserBehavior, readonly string[]> = {
  /** The rewrite for reconfig: dynamic files, client ports in the members' lines, and stricter groups. */
  hasDynamicMembers: ["3.5.0"],
  limitsHeap: ["3.5.0"],
  refusesEqualPorts: ["3.5.5"],
  hasSeveralAddresses: ["3.6.0"],
  trimsRole: ["3.6.0"],
  enforcesSchemes: ["3.7.0"],
  hasOracle: ["3.8.0"],
  /** Before, the port 0 stands for a missing one. */
  hasPortZero: ["3.9.0"],
  hasSecurePortInLine: ["3.10.0"],
  choosesNetty: ["3.10.0"],
};

/** Whether a release reads its settings in this way. Single settings have their releases in known-settings.ts. */
export function hasParserBehavior(release: string, behavior: ParserBehavior): boolean {
  return includesChange(release, firstReleases[behavior]);
}
