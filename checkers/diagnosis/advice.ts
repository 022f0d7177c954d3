import { formatLoggedZxid } from "../../model/index.ts";
import { namesOf } from "../names-of.ts";
import { refusalKinds } from "./refusals.ts";
import type { ExaminedServer } from "./server.ts";

/** What an operator may do without losing a committed write that some disk still has. */
export interface Advice {
  /** The servers with the newest zxid; empty if that is unknown. */
  readonly newest: readonly string[];
  /** The server whose disk may replace those in `replaceable`. It may need its remedy first. */
  readonly source: string | undefined;
  /** The servers whose disks have nothing that `source` lacks. */
  readonly replaceable: readonly string[];
  /** Those of them that need another disk. */
  readonly broken: readonly string[];
  readonly sentences: readonly string[];
  readonly steps: readonly string[];
}

/** `suspect` names the servers whose logs or trees are wrong. `voters` is the size of the ensemble, if it is known. */
export function adviceOn(
  servers: readonly ExaminedServer[],
  suspect: ReadonlySet<string>,
  voters: number | undefined,
  { isOneEnsemble, hasLoss }: { readonly isOneEnsemble: boolean; readonly hasLoss: boolean },
): Advice {
  const disks = servers.filter(({ disk }) => disk !== undefined);
  const none = { newest: [], source: undefined, replaceable: [], broken: [], steps: [] };
  if (disks.length === 0) return { ...none, sentences: [] };
  const unsure = disks.filter(({ start }) => start?.starts === "unknown");
  if (unsure.length > 0)
    return {
      ...none,
      sentences: [`Do not wipe any server yet: it is unknown what ${namesOf(unsure)} would start with.`],
    };
  if (!isOneEnsemble)
    return {
      ...none,
      sentences: [
        "Do not wipe any server yet: servers that were not one ensemble may each have writes of their own.",
      ],
    };
  const zxid = Math.max(...disks.map(({ newest = 0 }) => newest));
  const newest = disks.filter((each) => each.newest === zxid);
  const isSound = (server: ExaminedServer): boolean =>
    server.start?.starts === "yes" && server.start.zxid === server.newest && !suspect.has(server.name);
  const isMendable = ({ start, name }: ExaminedServer): boolean =>
    start?.starts === "no" && refusalKinds[start.kind].isLossless && !suspect.has(name);
  const source = newest.find(isSound) ?? newest.find(isMendable);
  const broken = disks.filter((each) => each !== source && !isSound(each));
  const first = `${namesOf(newest)} ${newest.length === 1 ? "has" : "have"} the newest zxid, ${formatLoggedZxid(zxid)}.`;
  const named = { ...none, newest: newest.map(({ name }) => name) };
  if (source === undefined)
    return {
      ...named,
      sentences: [
        first,
        `Do not wipe ${namesOf(newest)}: no sound disk has that much. Keep a copy of all disks, and try the remedy first.`,
      ],
    };
  const others = disks.filter((each) => each !== source);
  const missing = (voters ?? servers.length) - disks.length;
  const sentences = [
    first,
    ...(hasLoss
      ? [
          "Some writes are on none of these disks. Look for a newer disk or a backup before you replace anything.",
        ]
      : []),
    ...(others.length === 0
      ? [`Do not wipe ${source.name} before you have compared it with the other servers.`]
      : [
          `A copy of the disk of ${source.name} may replace that of ${namesOf(others)}. You may also wipe one server, but only while a quorum of the others serves.`,
        ]),
    ...(missing > 0 && others.length > 0
      ? [`${missing} of the ensemble's disks ${missing === 1 ? "was" : "were"} not given, and may be newer.`]
      : []),
  ];
  const steps =
    broken.length === 0 && isSound(source)
      ? []
      : [
          "Stop all servers, and keep a copy of every disk.",
          ...(isSound(source) ? [] : [`Apply the remedy to ${source.name}.`]),
          ...(broken.length === 0
            ? []
            : [
                `On ${namesOf(broken)}, replace the version-2 folders with copies of those of ${source.name}. Keep each server's own myid, and correct it if it is wrong.`,
              ]),
          `Start ${source.name} first, so that it takes part in the first election. Then start the others.`,
        ];
  return {
    ...named,
    source: source.name,
    replaceable: others.map(({ name }) => name),
    broken: broken.map(({ name }) => name),
    sentences,
    steps,
  };
}
