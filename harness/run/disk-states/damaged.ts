import type { CopiedState } from "../../../clusters/index.ts";
import type { DiskState } from "../../../model/index.ts";
import { type DataFiles, type FileKind, lastLogged, namesOf, withoutFiles } from "./files.ts";

/** What becomes of a file. */
const damages = {
  gone: (): DataFiles => ({}),
  empty: (name: string): DataFiles => ({ [name]: Buffer.alloc(0) }),
  halved: (name: string, bytes: Buffer): DataFiles => ({ [name]: bytes.subarray(0, bytes.length >> 1) }),
  unrenamed: (name: string, bytes: Buffer): DataFiles => ({ [`${name}.tmp`]: bytes }),
};
type Damage = keyof typeof damages;

interface Target {
  readonly name: string;
  readonly kind: FileKind;
  /** The arguments of `slice`, for the files of that kind. */
  readonly range: readonly [start: number, end?: number];
}

const targets: readonly Target[] = [
  { name: "the newest snapshot", kind: "snapshot", range: [-1] },
  { name: "the oldest snapshot", kind: "snapshot", range: [0, 1] },
  { name: "all snapshots but the oldest", kind: "snapshot", range: [1] },
  { name: "all snapshots", kind: "snapshot", range: [0] },
  { name: "the newest log", kind: "log", range: [-1] },
  { name: "currentEpoch", kind: "currentEpoch", range: [0] },
  { name: "acceptedEpoch", kind: "acceptedEpoch", range: [0] },
];

const damagesOf: Readonly<Record<FileKind, readonly Damage[]>> = {
  snapshot: ["gone", "empty", "halved"],
  log: ["gone", "empty", "halved"],
  currentEpoch: ["gone", "empty", "unrenamed"],
  acceptedEpoch: ["gone", "empty", "unrenamed"],
};

/** The defaults of the settings that change what a start makes of its snapshots. */
export const usualProperties: Readonly<Record<string, string>> = {
  "zookeeper.snapshot.trust.empty": "false",
  "zookeeper.db.autocreate": "true",
};

const purge = ", after a purge";
/** The ways to start on damaged snapshots, by the ending of their names. */
const starts: Readonly<Record<string, Pick<CopiedState, "isPurged" | "properties">>> = {
  "": {},
  [purge]: { isPurged: true },
  ", with snapshot.trust.empty": { properties: { "zookeeper.snapshot.trust.empty": "true" } },
  ", without db.autocreate": { properties: { "zookeeper.db.autocreate": "false" } },
};

/** The files as they are, and with each damage to each target. */
export function damagedStates(server: string, files: DataFiles): readonly CopiedState<DiskState>[] {
  const whole = { state: { server, name: "no damage", logged: lastLogged(files) }, files };
  const damaged = targets.flatMap((target) =>
    damagesOf[target.kind].flatMap((damage) => statesOf(server, files, target, damage)),
  );
  return [{ ...whole, properties: usualProperties }, ...damaged];
}

function statesOf(
  server: string,
  whole: DataFiles,
  target: Target,
  damage: Damage,
): readonly CopiedState<DiskState>[] {
  const names = namesOf(whole, target.kind).slice(...target.range);
  // A standalone server has no epochs.
  if (names.length === 0) return [];
  const intact = withoutFiles(whole, names);
  const files = Object.assign({}, intact, ...names.map((name) => damages[damage](name, whole[name]!)));
  const logged = lastLogged(intact);
  const isSnapshot = target.kind === "snapshot";
  // A purge looks only at the header of a compressed snapshot, so it cannot see that its end is missing.
  const isUnseen = damage === "halved" && names.some((name) => /\.(gz|snappy)$/.test(name));
  const endings = isSnapshot ? Object.keys(starts).filter((ending) => !isUnseen || ending !== purge) : [""];
  return endings.map((ending) => {
    const { isPurged = false, properties } = starts[ending]!;
    const state = {
      server,
      name: `${target.name} ${damage}${ending}`,
      logged,
      unpurged: isPurged ? `${target.name} ${damage}` : undefined,
      withoutBroken: isSnapshot && damage !== "gone" ? `${target.name} gone${ending}` : undefined,
    };
    return { state, files, isPurged, properties: { ...usualProperties, ...properties } };
  });
}
