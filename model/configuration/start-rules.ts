import { javaTrim } from "../zoo-cfg.ts";
import { type JvmFlags, problemsOfFlags } from "./jvm-flags.ts";
import { type ReadSettings, isParsedProperty, problemsOfValues } from "./known-settings.ts";
import { type Member, problemsOfGroups, readMembers } from "./member-lines.ts";
import { clientEndpoint, problemsOfAddresses, problemsOfClientPort } from "./ports.ts";
import { lacksFlag, problemsOfSecurePort, problemsOfSecurity, securityProperties } from "./security-rules.ts";
import {
  type ConfigProblem,
  type Problems,
  type Settings,
  type SettingsFile,
  hasParserBehavior,
  quoted,
  refused,
  suspect,
} from "./setting.ts";
import { isTrue, parseInteger } from "./values.ts";

/* Follows QuorumPeerConfig.parse, and what QuorumPeerMain reads before the server serves. */

export interface StartFiles {
  readonly zooCfg: SettingsFile | undefined;
  /** The file that `dynamicConfigFile` names, and the one with members that were only proposed. */
  readonly dynamic: SettingsFile | undefined;
  readonly next: SettingsFile | undefined;
  /** Undefined if none of their files was given. */
  readonly flags: JvmFlags | undefined;
}

const byCertainty: readonly ConfigProblem["kind"][] = ["refused", "suspect", "external"];

/** The most certain reason why the server with this myid would not start with its settings. */
export function problemAtStart(files: StartFiles, release: string, id?: number): ConfigProblem | undefined {
  const all = [...problemsOf(files, release, id)];
  return byCertainty.flatMap((kind) => all.filter((problem) => problem.kind === kind))[0];
}

function trimmedLines(file: SettingsFile | undefined): Settings {
  return new Map(
    [...(file?.lines ?? [])].map(([name, line]) => [name, { ...line, value: javaTrim(line.value) }]),
  );
}

/** Names in zoo.cfg become system properties with a prefix. So jute.maxbuffer does nothing there. */
export function systemPropertiesOf({ zooCfg, flags }: StartFiles): Settings {
  const ofLines = [...trimmedLines(zooCfg)]
    // QuorumPeerConfig keeps these for itself, although other classes read the properties.
    .filter(([name]) => !name.startsWith("multiAddress."))
    .map(([name, line]) => [`zookeeper.${name}`, line] as const);
  return new Map([...(flags?.properties ?? []), ...ofLines]);
}

function* problemsOf(files: StartFiles, release: string, id: number | undefined): Problems {
  const { zooCfg, dynamic, flags } = files;
  const lines = trimmedLines(zooCfg);
  const isModern = hasParserBehavior(release, "hasDynamicMembers");
  const isDynamic = isModern && (zooCfg === undefined || lines.has("dynamicConfigFile"));
  const membersFile = isDynamic ? dynamic : zooCfg;
  const { members, problems } = membersFile
    ? readMembers(membersFile, release)
    : { members: [], problems: [] };
  const mayBeAlone = !isModern || lines.get("standaloneEnabled")?.value.toLowerCase() !== "false";
  const isEnsemble = !mayBeAlone || members.filter(({ isObserver }) => !isObserver).length > 1;
  const settings = { release, lines, properties: systemPropertiesOf(files), isEnsemble };
  const own = members.find((member) => member.id === id);
  const hasFlags = flags !== undefined && flags.unread === undefined;

  if (flags !== undefined) yield* problemsOfFlags(flags, release, decidesStart);
  for (const file of [zooCfg, dynamic]) if (file !== undefined) yield* problemsOfText(file);
  yield* problemsOfValues(settings);
  yield* problemsOfSecurity(settings, hasFlags);
  if (zooCfg === undefined) {
    if (membersFile === undefined) return;
    const all = [
      ...problemsOfDynamicLines(membersFile),
      ...problems,
      ...problemsOfGroups(membersFile, members, release),
    ];
    // Only zoo.cfg would show that the server reads this dynamic file.
    return yield* all.map((problem) => ({ ...problem, kind: "suspect" as const }));
  }

  if (lines.has("dynamicConfigFile")) yield* problemsOfDynamicFiles(zooCfg, files, release);
  yield* problems;
  if (membersFile !== undefined) yield* problemsOfMembers(settings, membersFile, members, hasFlags);
  yield* problemsOfTimes(settings, zooCfg.name);
  yield* problemsOfClientPort(settings, own, "clientPort");
  if (isModern) yield* problemsOfClientPort(settings, own, "secureClientPort");
  if (clientEndpoint(settings, own, "secureClientPort") !== undefined)
    yield* problemsOfSecurePort(settings, lines.get("secureClientPort") ?? own!.line, hasFlags);
  yield* problemsOfAddresses(settings, zooCfg.name, members, own);
  yield* problemsOfMissingLines(settings, zooCfg.name);

  const extended = settings.properties.get("zookeeper.extendedTypesEnabled");
  if (isModern && isEnsemble && isTrue(extended?.value) && id !== undefined && id > extendedIdMax)
    yield suspect(extended!.file, `${extended!.name} allows no myid above ${extendedIdMax}`);
}

const extendedIdMax = 254;

/** Besides the table's properties, those that change which files a server can load. */
function decidesStart(name: string): boolean {
  const others =
    /jute\.maxbuffer|\.(digest|serializeLastProcessedZxid|multiAddress)\.enabled$|\.(trust\.empty|autocreate|emulate353TTLNodes)$/;
  return isParsedProperty(name) || securityProperties.test(name) || others.test(name);
}

function* problemsOfText({ name, isUtf16, hasMalformedEscape }: SettingsFile): Problems {
  if (hasMalformedEscape)
    yield refused(
      name,
      String.raw`it has a \u that is not an escape`,
      `Write each backslash in ${name} twice`,
    );
  // PowerShell writes a copy in this way.
  if (isUtf16 === true)
    yield suspect(name, "it is in UTF-16, which ZooKeeper cannot read", `Save ${name} as ASCII`);
}

function* problemsOfDynamicFiles(
  zooCfg: SettingsFile,
  { dynamic, next }: StartFiles,
  release: string,
): Problems {
  const { name: file, lines } = zooCfg;
  if (!hasParserBehavior(release, "hasDynamicMembers"))
    return yield suspect(file, `${release} ignores dynamicConfigFile`, `Move the members into ${file}`);

  const misplaced = lines.keys().find(isAboutMembers);
  if (misplaced !== undefined) {
    const reason = `${quoted(misplaced)} must be in the file that dynamicConfigFile names`;
    yield refused(file, reason, `Remove the members, groups and weights from ${file}`);
  }
  if (dynamic === undefined) {
    const reason = `dynamicConfigFile is ${quoted(lines.get("dynamicConfigFile")!.value)}, which was not given`;
    return yield suspect(file, reason, "Add that file, without which the server does not start");
  }
  yield* problemsOfDynamicLines(dynamic);
  if (next !== undefined) yield* readMembers(next, release).problems;
}

function isAboutMembers(name: string): boolean {
  return /^(server\.|group|weight)/.test(name);
}

function* problemsOfDynamicLines(dynamic: SettingsFile): Problems {
  const other = dynamic.lines.keys().find((name) => !isAboutMembers(name));
  if (other === "version")
    yield refused(
      dynamic.name,
      "it has a line version, which ZooKeeper takes only from the file's name",
      `Remove the line version from ${dynamic.name}`,
    );
  else if (other?.startsWith(byteOrderMark)) yield hiddenByMark(dynamic.name, "its first line");
  else if (other !== undefined)
    yield refused(
      dynamic.name,
      `it has ${quoted(other)}, but may only have servers, groups and weights`,
      "Move that line to zoo.cfg",
    );
}

function* problemsOfMembers(
  { release, lines, properties, isEnsemble }: ReadSettings,
  file: SettingsFile,
  members: readonly Member[],
  hasFlags: boolean,
): Problems {
  const isModern = hasParserBehavior(release, "hasDynamicMembers");
  const observers = members.filter(({ isObserver }) => isObserver);
  if (isEnsemble && observers.length === members.length)
    yield refused(
      file.name,
      "it names no participant, although standaloneEnabled is false",
      `Add the members to ${file.name}`,
    );
  if (!isEnsemble && observers.length > 0)
    yield refused(
      file.name,
      `${observers[0]!.line.name} is an observer of a standalone server`,
      `Add participants to ${file.name}, or remove the observers`,
    );
  if (!(lines.has("oraclePath") && hasParserBehavior(release, "hasOracle")))
    yield* problemsOfGroups(file, members, release);

  const version = file.lines.get("version")?.value;
  if (isModern && version !== undefined && !/^[+-]?[\da-f]{1,16}$/i.test(version))
    yield refused(file.name, `version is ${quoted(version)}, which is not hexadecimal`, "Remove that line");

  const electsByUdp = parseInteger(lines.get("electionAlg")?.value) === 0;
  const several = properties.get("zookeeper.multiAddress.enabled");
  for (const { line, addresses, isObserver } of members) {
    const { name, value } = line;
    if (addresses.length > 1 && !isTrue(several?.value)) {
      const flag = "-Dzookeeper.multiAddress.enabled=true";
      yield lacksFlag(hasFlags, file.name, `${name} has several addresses, which needs ${flag}`, flag);
    }
    if (isEnsemble && !electsByUdp && addresses.some(({ electionPort }) => electionPort === undefined))
      yield (isObserver ? suspect : refused)(
        file.name,
        `${name} is ${quoted(value)}, without an election port`,
        `Write ${name} in ${file.name} as host:port:port`,
      );
  }
}

const tickDefaultMs = 3000;
const unset = -1;

function* problemsOfTimes({ lines, release, isEnsemble }: ReadSettings, file: string): Problems {
  const numberOf = (name: string): number | undefined => parseInteger(lines.get(name)?.value);
  for (const name of ["tickTime", ...(isEnsemble ? ["initLimit", "syncLimit"] : [])])
    if (numberOf(name) === 0) yield refused(file, `${name} is 0`, `Give ${name} in ${file} a positive value`);

  // 3.4 compares the timeouts before it has filled in their defaults.
  const hasDefaults = hasParserBehavior(release, "hasDynamicMembers");
  const timeoutMs = (name: string, ticks: number): number => {
    const given = numberOf(name) ?? unset;
    return given === unset && hasDefaults ? ticks * (numberOf("tickTime") ?? tickDefaultMs) : given;
  };
  const [leastMs, mostMs] = [timeoutMs("minSessionTimeout", 2), timeoutMs("maxSessionTimeout", 20)];
  if (leastMs > mostMs)
    yield refused(
      file,
      `minSessionTimeout (${leastMs}) is larger than maxSessionTimeout (${mostMs === unset ? "not set" : mostMs})`,
      `Set both in ${file}, the smaller one as minSessionTimeout`,
    );
}

const byteOrderMark = "\uFEFF";

function hiddenByMark(file: string, what: string): ConfigProblem {
  return refused(file, `a byte order mark hides ${what}`, `Save ${file} without a byte order mark`);
}

function* problemsOfMissingLines({ lines, release, isEnsemble }: ReadSettings, file: string): Problems {
  const needsPort = !hasParserBehavior(release, "hasDynamicMembers");
  if (needsPort && parseInteger(lines.get("clientPort")?.value) === 0)
    yield refused(file, "clientPort is 0", `Give clientPort in ${file} a port number`);

  const needed = [
    "dataDir",
    ...(needsPort ? ["clientPort"] : []),
    ...(isEnsemble ? ["initLimit", "syncLimit"] : []),
  ];
  for (const name of needed.filter((each) => !lines.has(each))) {
    const misspelled = lines.keys().find((other) => other.toLowerCase() === name.toLowerCase());
    if (lines.has(byteOrderMark + name)) yield hiddenByMark(file, name);
    else if (misspelled !== undefined)
      yield refused(file, `it has ${misspelled} instead of ${name}`, `Write that name in ${file} as ${name}`);
    // A file without a dataDir may be a template, or an excerpt.
    else
      yield (lines.has("dataDir") ? refused : suspect)(file, `${name} is not set`, `Add ${name} to ${file}`);
  }
}
