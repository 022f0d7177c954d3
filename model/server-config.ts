import {
  type ConfigProblem,
  type SettingsFile,
  type TextFile,
  decodeInteger,
  isTrue,
  jvmFlagsIn,
  problemAtStart,
  settingsFileOf,
  systemPropertiesOf,
} from "./configuration/index.ts";
import { type VotingGroups, equalVotes, votersIn } from "./quorum/index.ts";
import { javaTrim, parseZooCfg } from "./zoo-cfg.ts";
import type { Zxid } from "./zxid.ts";

/* A server's settings, put together as QuorumPeerConfig.parse does. No check reads their text. */

/** The members of an ensemble, and which of them make a quorum (QuorumVerifier). */
export interface Membership {
  /** The text after `server.N=`, by id. It includes the observers. */
  readonly addresses: ReadonlyMap<number, string>;
  /** The ids of all members but the observers. */
  readonly participants: readonly number[];
  /** By id. Ask `containsQuorum`. */
  readonly groups: VotingGroups;
  /** Equal for memberships with the same voters and votes: "1,2,3", or "1*3,2,3 | 4 | 5". */
  readonly key: string;
  /** The zxid of the transaction that introduced it; 0 for the initial one. */
  readonly version: Zxid;
}

/** The settings that change how a server reads its files. One is absent if nothing given names it. */
export interface LoadingSettings {
  /** digest.enabled */
  readonly hasDigests?: boolean;
  /** serializeLastProcessedZxid.enabled */
  readonly hasLastZxid?: boolean;
  /** snapshot.trust.empty */
  readonly trustsEmptySnapshot?: boolean;
  /** jute.maxbuffer, and the margin jute.maxbuffer.extrasize. */
  readonly maxBufferBytes?: number;
  readonly extraBufferBytes?: number;
}

/** What a server's zoo.cfg, the dynamic file that it names, and its flags say. */
export interface ServerConfig {
  /** Undefined unless a whole zoo.cfg was given. Without a dataLogDir, both are equal. */
  readonly folders: { readonly dataDir: string; readonly dataLogDir: string } | undefined;
  /** Undefined if no given file names a member. */
  readonly membership: Membership | undefined;
  /** The members in the dynamic files that it does not use. */
  readonly formerMembers: readonly number[];
  /** True if it runs without an ensemble. Undefined if its members may be in a file that was not given. */
  readonly isStandalone: boolean | undefined;
  readonly loading: LoadingSettings;
  /** The name of the file that sets digest.enabled. */
  readonly digestFile: string | undefined;
  /** False if only flags or dynamic files were given. */
  readonly hasZooCfg: boolean;
  /** What speaks against a start of this release with these files, and with this myid. */
  readonly problemOn: (release: string, id?: number) => ConfigProblem | undefined;
  /** The settings that zabcheck does not model, by what they change. */
  readonly unmodelled: { readonly [what in "loading" | "voting" | "emptyStart"]?: string | undefined };
}

/** A server's files with settings. A string is the text of a file with the usual name. */
export interface ConfigFiles {
  readonly zooCfg?: TextFile | string | undefined;
  /** The file that `dynamicConfigFile` names. Its name ends with its version. */
  readonly dynamic?: TextFile | undefined;
  /** The file ".dynamic.next". */
  readonly next?: TextFile | undefined;
  readonly otherDynamic?: readonly string[] | undefined;
  /** The scripts with the JVM's flags, in the order of `flagFileNames`. */
  readonly flags?: readonly TextFile[] | undefined;
}

type Properties = ReadonlyMap<string, string>;

export function serverConfigOf({
  zooCfg,
  dynamic,
  next,
  otherDynamic = [],
  flags = [],
}: ConfigFiles): ServerConfig {
  const main = typeof zooCfg === "string" ? { name: "zoo.cfg", text: zooCfg } : zooCfg;
  const files = {
    zooCfg: main && settingsFileOf(main),
    dynamic: dynamic && settingsFileOf(dynamic),
    next: next && settingsFileOf(next),
    flags: flags.length === 0 ? undefined : jvmFlagsIn(flags),
  };
  const settings = valuesIn(files.zooCfg);
  const isDynamic = settings.has("dynamicConfigFile");
  const ofFiles = dynamic && membershipIn(valuesIn(files.dynamic), versionInName(dynamic.name));
  const membership = ofFiles ?? (isDynamic ? undefined : membershipIn(settings));
  const systemProperties = systemPropertiesOf(files);
  const properties = new Map([...systemProperties].map(([name, { value }]) => [name, value]));
  const folder = (name: string): string | undefined => settings.get(name)?.replace(/(?<=[^/])\/+$/, "");
  const dataDir = folder("dataDir");
  const knowsMembers =
    membership !== undefined || (dataDir !== undefined && (!isDynamic || dynamic !== undefined));
  const mayBeAlone = settings.get("standaloneEnabled")?.toLowerCase() !== "false";
  const idsIn = (text: string): readonly number[] => [
    ...(membershipIn(valuesIn(settingsFileOf({ name: "", text })))?.addresses.keys() ?? []),
  ];
  return {
    folders: dataDir === undefined ? undefined : { dataDir, dataLogDir: folder("dataLogDir") ?? dataDir },
    membership,
    formerMembers: otherDynamic.flatMap(idsIn),
    isStandalone: knowsMembers ? mayBeAlone && (membership?.participants.length ?? 0) <= 1 : undefined,
    loading: loadingSettingsIn(properties),
    digestFile: systemProperties.get("zookeeper.digest.enabled")?.file,
    hasZooCfg: main !== undefined,
    problemOn: (release, id) => problemAtStart(files, release, id),
    unmodelled: unmodelledIn(properties, settings),
  };
}

function valuesIn(file: SettingsFile | undefined): Properties {
  return new Map([...(file?.lines ?? [])].map(([name, { value }]) => [name, javaTrim(value)]));
}

/** Reads system properties, as Boolean.parseBoolean and Integer.getInteger do. */
export function loadingSettingsIn(properties: Properties): LoadingSettings {
  const flag = (name: string): boolean | undefined =>
    properties.has(name) ? isTrue(properties.get(name)) : undefined;
  const number = (name: string): number | undefined => decodeInteger(properties.get(name));
  const all = {
    hasDigests: flag("zookeeper.digest.enabled"),
    hasLastZxid: flag("zookeeper.serializeLastProcessedZxid.enabled"),
    trustsEmptySnapshot: flag("zookeeper.snapshot.trust.empty"),
    maxBufferBytes: number("jute.maxbuffer"),
    extraBufferBytes: number("zookeeper.jute.maxbuffer.extrasize"),
  };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined));
}

function unmodelledIn(properties: Properties, settings: Properties): ServerConfig["unmodelled"] {
  const firstWith = (isOn: boolean, names: readonly string[]): string | undefined => {
    const valueOf = (name: string): string | undefined => properties.get(`zookeeper.${name}`);
    const name = names.find((each) => (valueOf(each)?.toLowerCase() === "true") === isOn && valueOf(each));
    return name && `${name}=${valueOf(name)}`;
  };
  return {
    // It changes which owners of znodes are valid.
    loading: firstWith(true, ["emulate353TTLNodes"]),
    voting: settings.has("oraclePath") ? "oraclePath" : undefined,
    // With these, an empty server exits or abstains, unless it has a file `initialize`.
    emptyStart: firstWith(false, ["db.autocreate", "datadir.autocreate"]),
  };
}

/** QuorumPeerConfig.getVersionFromFilename. */
export function versionInName(name: string): Zxid | undefined {
  return hexadecimal(name.split(".").at(-1));
}

function hexadecimal(text: string = ""): number | undefined {
  return /^[\da-f]+$/i.test(text) ? Number.parseInt(text, 16) : undefined;
}

/**
 * Reads the lines `server.1=host:2888:3888:participant;2181`, `group.1=1:2:3`, `weight.1=2` and
 * `version=100000007`. Undefined if there is no member. Throws InputError for a malformed escape.
 */
export function parseMembership(text: string, version?: Zxid): Membership | undefined {
  return membershipIn(parseZooCfg(text), version);
}

function membershipIn(settings: Properties, version?: Zxid): Membership | undefined {
  const numbered = (prefix: string): ReadonlyMap<number, string> =>
    new Map(
      [...settings]
        .filter(([name]) => name.startsWith(`${prefix}.`) && /^\d+$/.test(name.slice(prefix.length + 1)))
        .map(([name, value]) => [Number(name.slice(prefix.length + 1)), value] as const)
        .toSorted(([a], [b]) => a - b),
    );
  const addresses = numbered("server");
  if (addresses.size === 0) return undefined;
  const participants = [...addresses.keys()].filter((id) => !/^[^;]*:observer\b/i.test(addresses.get(id)!));
  const weights = numbered("weight");
  const lists = [...numbered("group").values()].map((list) => list.split(":").map(Number));
  // 3.4 ignores weights without groups, and later releases refuse them.
  const groups =
    lists.length === 0
      ? equalVotes(participants)
      : lists.map((ids) => Object.fromEntries(ids.map((id) => [id, Number(weights.get(id) ?? 1)])));
  return {
    addresses,
    participants,
    groups,
    key: keyOf(groups),
    version: version ?? hexadecimal(settings.get("version")) ?? 0,
  };
}

function keyOf(groups: VotingGroups): string {
  const textOf = (group: VotingGroups[number]): string =>
    votersIn([group])
      .map((id) => (group[id] === 1 ? id : `${id}*${group[id]}`))
      .join();
  return groups.map(textOf).filter(Boolean).toSorted().join(" | ");
}
