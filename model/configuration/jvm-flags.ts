import { remedyForValue } from "./known-settings.ts";
import {
  type Problems,
  type Setting,
  type Settings,
  type TextFile,
  hasParserBehavior,
  quoted,
  refused,
  suspect,
} from "./setting.ts";
import { type ShellState, inherited, runScript, uncertain, wordsIn } from "./shell-variables.ts";

/* The options with which zkServer.sh starts the JVM. */

/** zkEnv.sh reads these files from the folder of zoo.cfg, in this order. */
export const flagFileNames: readonly string[] = ["zookeeper-env.sh", "java.env"];

export interface JvmFlags {
  /** The flags `-Dname=value` whose values are certain. The last one with a name wins. */
  readonly properties: Settings;
  /** All options. Each has the name of its variable. */
  readonly options: readonly Setting[];
  /** ZK_SERVER_HEAP. */
  readonly heap: Setting | undefined;
  /** The name of a file that may set other flags than these. */
  readonly unread: string | undefined;
}

/** In the order of their effect. The JVM itself reads those that end with OPTIONS, so they need `export`. */
const variablesWithFlags = [
  "JAVA_TOOL_OPTIONS",
  "JDK_JAVA_OPTIONS",
  "SERVER_JVMFLAGS",
  "JVMFLAGS",
  "_JAVA_OPTIONS",
];

/** The files must be in the order of `flagFileNames`. */
export function jvmFlagsIn(files: readonly TextFile[]): JvmFlags {
  const state: ShellState = { variables: new Map(), exported: new Set() };
  let unread: string | undefined;
  for (const { name, text, isUtf16 } of files)
    if (!runScript(text, state) || isUtf16 === true) unread ??= name;
  const settingOf = (name: string, value: string): Setting => {
    const mentions = (part: string): TextFile | undefined =>
      files.findLast(({ text }) => text.includes(part));
    return { file: (mentions(value.split("=")[0]!) ?? mentions(name) ?? files[0]!).name, name, value };
  };
  const valueOf = (name: string): string => state.variables.get(name) ?? "";
  const options = variablesWithFlags
    .filter((name) => !name.endsWith("OPTIONS") || state.exported.has(name))
    .flatMap((name) =>
      wordsIn(valueOf(name))
        // No file shows the flags that a server inherits, so we take them to be absent.
        .map((each) => each.replace(new RegExp(`^${inherited}+(?=-|$)`), ""))
        .filter((each) => each !== "")
        .map((each) => settingOf(name, each)),
    );
  if (valueOf("ZOO_DATADIR_AUTOCREATE_DISABLE") !== "")
    options.unshift(settingOf("ZOO_DATADIR_AUTOCREATE_DISABLE", "-Dzookeeper.datadir.autocreate=false"));
  const heap = valueOf("ZK_SERVER_HEAP");
  return {
    properties: new Map(
      [...propertiesIn(options)].filter(([name, { value }]) => isCertain(value) || isPath(name)),
    ),
    options,
    heap: heap === "" ? undefined : settingOf("ZK_SERVER_HEAP", heap),
    unread,
  };
}

function isCertain(value: string): boolean {
  return !value.includes(uncertain) && !value.includes(inherited);
}

/** Of the JAAS file, we only need to know that there is one. */
function isPath(name: string): boolean {
  return name.endsWith(".login.config");
}

function propertiesIn(options: readonly Setting[]): Settings {
  const found = options.flatMap(({ file, value: option }) => {
    const [, name, value = ""] = /^-D([^=]+)(?:=([^]*))?$/.exec(option) ?? [];
    return name === undefined ? [] : [[name, { file, name, value }] as const];
  });
  return new Map(found);
}

/** The options whose value is the next word. */
const takesOperand = /^(-cp|-classpath|-p|--[a-z-]+)$/;
/** How the launcher's options begin. Which of those with -X exist depends on the JVM, which no file shows. */
const jvmOption =
  /^-([DX-].|agent|javaagent|verbose|verify|noverify|server|client|showversion|splash|d64|[ed]s?a\b|enable|disable|(cp|classpath|p)$)/;

/** The JVM splits the variables that it reads itself by other rules. */
function isWholeOption(name: string, value: string, previous: Setting | undefined): boolean {
  return isCertain(value) && !name.endsWith("OPTIONS") && !takesOperand.test(previous?.value ?? "");
}

export function* problemsOfFlags(
  flags: JvmFlags,
  release: string,
  decides: (name: string) => boolean,
): Problems {
  const { options, heap, unread } = flags;
  if (unread !== undefined) {
    const reason =
      "it reads another file, or has syntax that zabcheck cannot follow, so its flags are unknown";
    yield { kind: "external", file: unread, reason };
  }
  for (const { file, name, value } of propertiesIn(options).values())
    if (decides(name) && !isCertain(value))
      yield suspect(file, `${name} depends on a condition, a command or a variable that is set elsewhere`);

  for (const [at, { file, name, value }] of options.entries()) {
    if (value.startsWith(uncertain) || value.startsWith("@"))
      yield { kind: "external", file, reason: `${name} takes flags from a command or another file` };
    else if (isWholeOption(name, value, options[at - 1]) && !jvmOption.test(value)) {
      // The word may be the rest of a password, so it is not shown.
      const remedy = remedyForValue(
        file,
        name,
        value,
        `Correct that word of ${name} in ${file}, or remove it`,
      );
      yield refused(file, `word ${at + 1} of the flags, in ${name}, is not an option of the JVM`, remedy);
    }
  }

  const hasHeap = hasParserBehavior(release, "limitsHeap") && heap?.value !== "omit";
  const heapOption = hasHeap && heap ? [{ ...heap, value: `-Xmx${heap.value}m` }] : [];
  yield* problemsOfSizes([...heapOption, ...options], hasHeap);
}

const heapDefaultBytes = 1000 * 1024 ** 2;

function* problemsOfSizes(options: readonly Setting[], hasDefault: boolean): Problems {
  const bytesOf = (option: Setting | undefined): number => {
    const [, digits, unit = ""] = /^-X..(\d+)([kmgt]?)$/i.exec(option?.value ?? "") ?? [];
    return Number(digits) * 1024 ** ["", "k", "m", "g", "t"].indexOf(unit.toLowerCase());
  };
  const sizes = options.filter(({ value }) => /^-X(mx|ms|mn|ss)/.test(value));
  for (const size of sizes.filter((each) => isCertain(each.value) && Number.isNaN(bytesOf(each)))) {
    const { file, name, value } = size;
    const remedy = remedyForValue(
      file,
      name,
      value,
      `Correct ${name} in ${file}, so that it gives a size such as 2048m`,
    );
    yield refused(file, `${name} gives the JVM ${quoted(value)}, which is not a size`, remedy);
  }
  const [least, most] = ["-Xms", "-Xmx"].map((name) => sizes.findLast(({ value }) => value.startsWith(name)));
  if (bytesOf(least) > bytesOf(most))
    yield refused(least!.file, `${least!.value} is larger than ${most!.value}`, "Lower -Xms, or raise -Xmx");
  if (most === undefined && hasDefault && bytesOf(least) > heapDefaultBytes)
    yield suspect(
      least!.file,
      `${least!.value} is larger than the default of ZK_SERVER_HEAP`,
      "Set -Xmx too",
    );
}
