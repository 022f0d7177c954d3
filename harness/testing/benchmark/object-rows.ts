import { mkdirSync, readFileSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { gzipSync } from "node:zlib";
import { type Event, type Json, type Random, encodeEvent, encodeHeader } from "../../../model/index.ts";
import { type SoundObject, soundHistory } from "../../commands/check/testing/sound-histories.ts";
import { type SoundType, soundTypes } from "../../commands/check/testing/sound-objects.ts";
import { type Row, file, fileInPieces, script, upTo, zabcheck } from "./row.ts";

/* `check` with the histories of data types. */

function edn(value: Json): string {
  if (value === null) return "nil";
  if (Array.isArray(value)) return `[${value.map(edn).join(" ")}]`;
  if (typeof value !== "object") return JSON.stringify(value);
  const fields = Object.entries(value).map(([name, field]) => `:${name} ${edn(field)}`);
  return `{${fields.join(", ")}}`;
}

/** By the ending of a file's name. */
const formats = {
  edn: ({ index, time, type, process, f, value }: Event): string =>
    `{:index ${index}, :time ${time}, :type :${type}, :process ${process}, :f :${f}, :value ${edn(value)}}\n`,
  json: (event: Event): string => `${JSON.stringify(event)}\n`,
  jsonl: (event: Event): string => (event.index === 0 ? encodeHeader() : "") + encodeEvent(event),
  log: ({ type, process, f, value }: Event): string =>
    `INFO  jepsen.util - ${process}\t:${type}\t:${f}\t${edn(value)}\n`,
};
type Format = keyof typeof formats;

function written(events: readonly Event[], format: Format = "edn", name = "history"): string {
  return fileInPieces(`${name}.${format}`, (write) =>
    events.forEach((event) => write(formats[format](event))),
  );
}

/** Types whose reads list all elements. As in Jepsen's tests, such reads are rare. */
const listing: ReadonlySet<string> = new Set(["set", "append-list", "membership"]);
const listingsPerHistory = 20;

function withRareReads(object: SoundObject, operations: number): SoundObject {
  const ask: SoundObject["ask"] = (client, last, fresh, random) => {
    const isDue = fresh % Math.ceil(operations / listingsPerHistory) === 0;
    for (;;) {
      const asked = object.ask(client, last, fresh, random);
      if ((asked.value === null) === isDue) return asked;
    }
  };
  return { ...object, ask };
}

export function typeRow(
  { what, initial, ...type }: SoundType,
  as: string,
  unanswered: number,
  make: (size: number) => SoundObject = type.make,
  clientsMax: number = 6,
): Row {
  return {
    name: `check --as ${as}, ${what}${unanswered > 0 ? ", with timeouts" : ""}: operations`,
    size: 5000,
    prepare(size, random) {
      // The barrier is made for four.
      const clients = as === "barrier" ? 4 : random.between(3, clientsMax);
      const object = listing.has(as) ? withRareReads(make(size), size) : make(size);
      const history = written(soundHistory(object, size, random, { clients, unanswered }));
      return zabcheck("check", history, "--as", as, ...(initial === undefined ? [] : ["--initial", initial]));
    },
  };
}

/** The last read returns a value that nobody has written. */
function withImpossibleRead(events: readonly Event[], impossible: (read: Json) => Json): readonly Event[] {
  const last = events.findLast(({ type, f }) => type === "ok" && f === "read")!;
  return events.with(last.index, { ...last, value: impossible(last.value) });
}

/** Jepsen's independent keys. */
function registers(size: number, random: Random, isLegal = true): readonly Event[] {
  const [keys, clients] = [random.between(50, 200), random.between(10, 30)];
  const held = new Map<Json, Json>();
  const object: SoundObject = {
    ask: () =>
      random.chance(0.5)
        ? { f: "read", value: [random.below(keys), null] }
        : { f: "write", value: [random.below(keys), random.below(5)] },
    apply({ f, value }) {
      const [key, next] = value as readonly [Json, Json];
      if (f === "write") held.set(key, next);
      return [key, held.get(key) ?? null];
    },
  };
  const events = soundHistory(object, size, random, { clients, unanswered: 0 });
  return isLegal ? events : withImpossibleRead(events, (read) => [(read as Json[])[0]!, 99]);
}

/** The folder of etcd's robustness tests: puts and ranges that overlap. */
function etcdReport(size: number, random: Random): string {
  const [keys, clients] = [random.between(5, 50), random.between(4, 10)];
  const held = new Map<string, Json>();
  const operations = upTo(clients).map((): string[] => []);
  let Revision = 1;
  for (const at of upTo(size)) {
    const [Key, Value] = [`key${random.below(keys)}`, { Value: String(at) }];
    const isPut = random.chance(0.5);
    if (isPut) held.set(Key, { Key, Value, ModRevision: ++Revision });
    const KVs = held.has(Key) ? [held.get(Key)] : [];
    const put = { OperationsOnSuccess: [{ Type: "put-operation", Put: { Key, Value } }] };
    const operation = {
      ClientId: at % clients,
      Input: isPut ? { Type: "txn", Txn: put } : { Type: "range", Range: { Start: Key } },
      Output: { ...(isPut ? { Txn: { Results: [{}] } } : { Range: { KVs, Count: KVs.length } }), Revision },
      Call: 1000 * (at + clients) - random.below(450 * clients),
      Return: 1000 * (at + clients) + random.below(450 * clients),
    };
    operations[operation.ClientId]!.push(JSON.stringify(operation, null, 2));
  }
  for (const [client, own] of operations.entries()) {
    mkdirSync(`report/client-${client}`, { recursive: true });
    file(`report/client-${client}/operations.json`, own.join("\n"));
  }
  return "report";
}

const recorded =
  process.env["ZABCHECK_HISTORIES"] && resolve(process.env["ZABCHECK_HISTORIES"], "porcupine-etcd");

const recordedRows: readonly Row[] = (recorded ? [recorded] : []).map((folder) => ({
  name: "check, the histories of etcd that come with Porcupine",
  exits: [1],
  prepare: () =>
    zabcheck("check", "--as", "cas-register", ...readdirSync(folder).map((name) => join(folder, name))),
  porcupine: (command) => ["log", ...command.slice(4)],
}));

const formatRows: readonly Row[] = (Object.keys(formats) as Format[]).flatMap((format) =>
  (format === "edn" || format === "json" ? [true, false] : [true]).map((isLegal): Row => ({
    name: `check, ${isLegal ? "legal" : "illegal"} registers in ${format}: operations`,
    size: 20_000,
    exits: [isLegal ? 0 : 1],
    prepare: (size, random) =>
      zabcheck("check", written(registers(size, random, isLegal), format), "--as", "register"),
    ...((format === "edn" || format === "json") && { porcupine: (command) => [format, command[2]!] }),
  })),
);

/** Each type with the first object that fits it, and with each object that fits it first. */
export function namesOf(type: SoundType): readonly string[] {
  return type.as.filter((as, at) => at === 0 || soundTypes.find((each) => each.as.includes(as)) === type);
}
const typeRows: readonly Row[] = soundTypes.flatMap((type) =>
  namesOf(type).map((as) => typeRow(type, as, 0)),
);
const casRegister = soundTypes.find(({ as }) => as[0] === "cas-register")!;
const timeoutRows: readonly Row[] = ["cas-register", "queue", "counter", "set", "append-list"].map((name) =>
  typeRow(
    soundTypes.find(({ as }) => as[0] === name)!,
    name,
    2,
  ),
);

export const objectRows: readonly Row[] = [
  ...formatRows,
  ...recordedRows,
  ...typeRows,
  typeRow(casRegister, "zookeeper-register", 0),
  ...timeoutRows,
  {
    name: "check --as cas-register, illegal, with timeouts: operations",
    size: 5000,
    exits: [1],
    prepare(size, random) {
      const events = soundHistory(casRegister.make(), size, random, { clients: 5, unanswered: 2 });
      return zabcheck("check", written(withImpossibleRead(events, () => -1)), "--as", "cas-register");
    },
  },
  {
    name: "check, registers in edn.gz: operations",
    size: 20_000,
    prepare: (size, random) =>
      zabcheck(
        "check",
        file("h.edn.gz", gzipSync(readFileSync(written(registers(size, random))))),
        "--as",
        "register",
      ),
  },
  {
    name: "check --report, illegal registers: operations",
    size: 10_000,
    exits: [1],
    prepare: (size, random) =>
      zabcheck(
        "check",
        written(registers(size, random, false)),
        "--as",
        "register",
        "--report",
        "report.html",
      ),
  },
  {
    name: "check, histories of 100 operations: files",
    size: 100,
    prepare(size, random) {
      const history = (): readonly Event[] => soundHistory(casRegister.make(), 100, random);
      return zabcheck(
        "check",
        ...upTo(size).map((at) => written(history(), "edn", `h${at}`)),
        "--as",
        "cas-register",
      );
    },
  },
  {
    name: "check, a report of etcd: operations",
    size: 5000,
    prepare: (size, random) => zabcheck("check", etcdReport(size, random)),
  },
  {
    name: "library, readHistory and linearizable: operations",
    size: 20_000,
    prepare: (size, random) =>
      script(`import { linearizable, readHistory } from "zabcheck/checkers";
        import { casRegister } from "zabcheck/model";
        const { events } = await readHistory("${written(soundHistory(casRegister.make(), size, random, { unanswered: 0 }))}");
        process.exitCode = Number(linearizable(events, casRegister()).verdict !== "holds");`),
  },
];
