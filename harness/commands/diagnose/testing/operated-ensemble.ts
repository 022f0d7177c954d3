import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import * as fc from "fast-check";
import type { OperatedServers, StockTree } from "./operated-servers.ts";

/** Every action has all choices, and uses those that it needs. */
export interface OperatorAction {
  readonly kind: "restart" | "wipe" | "wipe data" | "wipe datalog" | "restore" | "purge" | "scale" | "damage";
  /** The ids, in the order in which the action picks servers. */
  readonly order: readonly number[];
  readonly count: number;
  readonly writes: readonly ("create" | "set" | "delete")[];
}

export function actions(...kinds: readonly OperatorAction["kind"][]): fc.Arbitrary<OperatorAction> {
  return fc.record({
    kind: fc.constantFrom(...kinds),
    order: fc.shuffledSubarray([1, 2, 3, 4, 5], { minLength: 5 }),
    count: fc.constantFrom(1, 2, 2),
    writes: fc.array(fc.constantFrom("create", "create", "set", "delete"), { maxLength: 20, size: "max" }),
  });
}

const parts = ["data", "datalog"] as const;
/** After an accident, a server may never join. */
const joinMs = 2500;
const patientMs = 30_000;

/**
 * The disks of stock servers, which run during `serve`, or as `operate` says. Each write appends its number
 * to the data that it replaces, and a deletion moves them to another znode. So a tree includes a write if
 * some data begin with those of the write.
 */
export class OperatedEnsemble {
  readonly #stock: OperatedServers;
  readonly #folder: string;
  #size = 0;
  #writes = 0;

  constructor(stock: OperatedServers, folder: string, size: number) {
    this.#stock = stock;
    this.#folder = folder;
    this.#scale(size);
  }

  get servers(): readonly string[] {
    return Array.from({ length: this.#size }, (_, at) => `zk${at + 1}`);
  }

  get quorum(): number {
    return Math.floor(this.#size / 2) + 1;
  }

  /** Writes, makes a backup of all servers, and writes again. False if the servers did not serve. */
  async begin(writes: OperatorAction["writes"]): Promise<boolean> {
    await this.serve([this.servers], this.#numbered(["create", ...writes]));
    this.backUp();
    return (await this.serve([this.servers], this.#numbered(["create", ...writes]))).length === this.#size;
  }

  backUp(): void {
    for (const server of this.servers)
      cpSync(join(this.#folder, server), join(this.#folder, "backup", server), { recursive: true });
  }

  /**
   * Acts on servers that keep running. The argument is their ids, or ms. Returns the trees of those that
   * serve.
   */
  operate(
    action: "start" | "kill" | "settle" | "srvr",
    argument: string | number,
  ): Promise<readonly StockTree[]> {
    return this.#stock.ask("operate", this.#folder, action, argument);
  }

  /** Writes through a server that `operate` has started. */
  write(writes: OperatorAction["writes"]): Promise<readonly StockTree[]> {
    return this.#stock.ask("operate", this.#folder, "write", this.#numbered(writes).join(" "));
  }

  async perform({ kind, order, count, writes }: OperatorAction): Promise<void> {
    const servers = order.filter((id) => id <= this.#size).map((id) => `zk${id}`);
    if (kind === "scale") return this.#scale(this.#size === 3 ? [1, 5][count - 1]! : 3);
    if (kind === "damage") return this.#damage(servers[0]!);
    if (kind === "restart") {
      const groups = [servers.slice(0, this.quorum), servers.slice(this.quorum)].slice(0, count);
      await this.serve(groups, this.#numbered(writes), joinMs);
      return;
    }
    for (const server of kind === "purge" ? servers : servers.slice(0, count)) {
      const [own, backup] = [join(this.#folder, server), join(this.#folder, "backup", server)];
      if (kind === "purge") await this.#stock.ask("purge", own);
      else this.wipe(server, kind === "wipe data" ? ["data"] : kind === "wipe datalog" ? ["datalog"] : parts);
      if (kind === "restore" && existsSync(backup))
        for (const part of parts) cpSync(join(backup, part), join(own, part), { recursive: true });
    }
  }

  /** Starts the groups one after the other, and stops all. Returns the trees of those that served. */
  serve(
    groups: readonly (readonly string[])[],
    writes: readonly string[] = [],
    waitMs: number = patientMs,
  ): Promise<readonly StockTree[]> {
    const ids = groups.map((group) => group.join("").replaceAll("zk", "")).join(" ");
    return this.#stock.ask("serve", this.#folder, this.#size, ids, writes.join(" "), waitMs);
  }

  wipe(server: string, some: readonly string[] = parts): void {
    for (const part of some) {
      const folder = join(this.#folder, server, part, "version-2");
      rmSync(folder, { recursive: true, force: true });
      mkdirSync(folder);
    }
  }

  /** A copy of all servers' files, without the folder `omitted`. */
  collect(omitted?: string): string {
    const copy = mkdtempSync(join(this.#folder, "collected"));
    for (const server of this.servers)
      cpSync(join(this.#folder, server), join(copy, server), { recursive: true });
    if (omitted !== undefined) rmSync(join(copy, omitted), { recursive: true, force: true });
    return copy;
  }

  /** What a stock server loads from these snapshots and logs. */
  async load(files: readonly string[]): Promise<StockTree | undefined> {
    const copy = mkdtempSync(join(this.#folder, "loaded"));
    for (const file of files) {
      const name = basename(file);
      cpSync(file, join(copy, name.startsWith("log") ? "datalog" : "data", "version-2", name));
    }
    const [tree] = await this.#stock.ask("load", copy);
    rmSync(copy, { recursive: true });
    return tree;
  }

  /** What it loads from the files before each snapshot of a server, and last from all of them. */
  async trees(server: string): Promise<readonly (StockTree | undefined)[]> {
    const snapshots = this.#files(server, "data");
    const files = [...snapshots, ...this.#files(server, "datalog")];
    const ends = [...snapshots.slice(1).map(zxidOfFile), Infinity];
    return Promise.all(ends.map((end) => this.load(files.filter((file) => zxidOfFile(file) < end))));
  }

  epoch(server: string): number {
    const file = join(this.#folder, server, "data", "version-2", "currentEpoch");
    return existsSync(file) ? Number(readFileSync(file, "utf8")) : 0;
  }

  #files(server: string, part: string): readonly string[] {
    const folder = join(this.#folder, server, part, "version-2");
    const names = existsSync(folder)
      ? readdirSync(folder).filter((name) => /^(log|snapshot)\./.test(name))
      : [];
    return names.map((name) => join(folder, name)).toSorted((a, b) => zxidOfFile(a) - zxidOfFile(b));
  }

  /** Breaks the checksum of the first record in its newest log. */
  #damage(server: string): void {
    const file = this.#files(server, "datalog").at(-1);
    if (file !== undefined) writeFileSync(file, readFileSync(file).fill(1, 20, 24));
  }

  #scale(size: number): void {
    this.#size = size;
    const members = this.servers.map((server, at) => `server.${at + 1}=${server}:2888:3888\n`).join("");
    for (const [at, server] of this.servers.entries()) {
      for (const part of parts) mkdirSync(join(this.#folder, server, part), { recursive: true });
      writeFileSync(join(this.#folder, server, "data", "myid"), `${at + 1}\n`);
      // Only zabcheck reads it: the servers get the same members with free ports.
      const settings = "dataDir=data\ndataLogDir=datalog\nclientPort=2181\ninitLimit=10\nsyncLimit=5";
      writeFileSync(join(this.#folder, server, "zoo.cfg"), `${settings}\n${members}`);
    }
  }

  #numbered(writes: OperatorAction["writes"]): readonly string[] {
    return writes.map((kind) => {
      const number = ++this.#writes;
      return kind === "create" ? `/n${number}=${number}.` : `${kind}:${number}`;
    });
  }
}

function zxidOfFile(file: string): number {
  return Number.parseInt(basename(file).split(".")[1]!, 16);
}

export function writesIn(...trees: readonly (StockTree | undefined)[]): readonly string[] {
  return [...new Set(trees.flatMap((tree) => [...(tree?.data.values() ?? [])]))];
}

export function without(writes: readonly string[], kept: readonly string[]): readonly string[] {
  return writes.filter((write) => !kept.some((data) => data.startsWith(write)));
}
