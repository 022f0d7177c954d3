import { closeSync, openSync, appendFileSync } from "node:fs";
import type { ServerName } from "../../model/server-names.ts";
import { OperationError, parseMessageLine, type MessageEvent } from "../../model/index.ts";
import type { RelayOptions } from "./relay.ts";
import { type MessageRule, checkRules } from "./rules.ts";
import { Tap, type AttachedProcess } from "./tap.ts";

/** A server as the interposer needs it. */
export interface InterposedServer {
  readonly name: ServerName;
  /** As in `server.N` of zoo.cfg. */
  readonly number: number;
  /** Every address from which it may connect. */
  readonly addresses: readonly string[];
  /** Starts a command in the server's network namespace. */
  execute(command: readonly string[]): Promise<AttachedProcess>;
  /** Makes the kernel redirect the peers' connections to the relay. */
  redirect(): Promise<void>;
}

/** Where the relay is in a side container. */
export const relayPath = "/zabcheck/relay.mjs";

/** The servers share the processors with their relays, so each relay keeps to one thread. */
const relayFlags = ["--single-threaded"];

const responseTimeoutMs = 10_000;

/** A relay prints this, and the id of a table, when it has applied that table (relay-main.ts). */
const confirmationPrefix = "rules ";

/** A table of rules that was sent to the relays, and that some of them have not confirmed yet. */
interface UnconfirmedTable {
  missingConfirmations: number;
  readonly onConfirmed: () => void;
}

/**
 * Shows every message between the servers of an ensemble, and holds, steps, drops or cuts individual ones.
 *
 * Servers run unmodified and share one configuration. In each server's network namespace, iptables redirects
 * traffic for ports 2888 and 3888 to a relay that decodes, records and forwards it (relay.ts).
 *
 * A `Tap` is the connection to one relay. A *table* is the list of rules of one call of `setRules`.
 */
export class Interposer {
  /** By the number of their server. */
  readonly #taps = new Map<number, Tap>();
  readonly #listeners: ((event: MessageEvent) => void)[] = [];
  /** By the id of the table. */
  readonly #unconfirmedTables = new Map<number, UnconfirmedTable>();
  /** The descriptor of the file, from `record` until `close`. */
  #recordFile: number | undefined;
  #lastTableId = 0;

  /** Appends every message to this file. Call it before the start. */
  record(path: string): void {
    this.#recordFile = openSync(path, "a");
  }

  /** Calls `listener` for every event from now on. */
  listen(listener: (event: MessageEvent) => void): void {
    this.#listeners.push(listener);
  }

  /** Starts beside every server, before any of them is started. */
  async start(servers: readonly InterposedServer[]): Promise<void> {
    const peers = Object.fromEntries(
      servers.flatMap(({ addresses, number }) => addresses.map((address) => [address, number])),
    );
    await Promise.all(
      servers.map(async ({ name, number, execute, redirect }) => {
        const relay = await execute([
          "node",
          ...relayFlags,
          relayPath,
          JSON.stringify({ own: number, peers } satisfies RelayOptions),
        ]);
        this.#taps.set(number, await Tap.open(name, relay, (lines) => this.#onLines(lines)));
        await redirect();
      }),
    );
  }

  /** Replaces the rules on all servers. Resolves when every server has applied them. */
  async setRules(rules: readonly MessageRule[]): Promise<void> {
    const id = ++this.#lastTableId;
    checkRules(rules);
    const taps = [...this.#taps.values()].filter(({ open }) => open);
    if (taps.length === 0) return;
    const confirmed = this.#awaitConfirmations(id, taps.length);
    for (const tap of taps) tap.send({ do: "set rules", id, rules });
    await confirmed;
  }

  /** Rejects with an OperationError if not all relays confirm the table in time. */
  #awaitConfirmations(tableId: number, relays: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.#unconfirmedTables.delete(tableId);
        const hint = "is the machine overloaded?";
        reject(new OperationError("messages", "a server's interposer does not answer", hint));
      }, responseTimeoutMs);
      const onConfirmed = (): void => {
        clearTimeout(timer);
        resolve();
      };
      this.#unconfirmedTables.set(tableId, { missingConfirmations: relays, onConfirmed });
    });
  }

  /** Releases the next held message between a follower and its leader, in the given direction. */
  step(from: number, to: number): void {
    for (const tap of this.#taps.values()) tap.send({ do: "step", from, to });
  }

  /** Each line of a relay is a message event, or the confirmation of a table. */
  #onLines(lines: string): void {
    // Writes synchronously: a server's next action must not reach the disk before the message that caused it.
    if (this.#recordFile !== undefined) appendFileSync(this.#recordFile, lines);
    if (this.#listeners.length === 0 && this.#unconfirmedTables.size === 0) return;
    for (const line of lines.split("\n")) {
      if (line === "") continue;
      if (line.startsWith(confirmationPrefix))
        this.#onRulesApplied(Number(line.slice(confirmationPrefix.length)));
      else if (this.#listeners.length > 0) this.#emit(parseMessageLine(line));
    }
  }

  #onRulesApplied(id: number): void {
    const table = this.#unconfirmedTables.get(id);
    // The wait for this table has timed out.
    if (table === undefined) return;
    table.missingConfirmations -= 1;
    if (table.missingConfirmations > 0) return;
    this.#unconfirmedTables.delete(id);
    table.onConfirmed();
  }

  #emit(event: MessageEvent): void {
    for (const listener of this.#listeners) listener(event);
  }

  /** Stops recording. Held messages pass, and the servers continue unobserved. */
  close(): void {
    for (const tap of this.#taps.values()) tap.close();
    this.#taps.clear();
    if (this.#recordFile !== undefined) closeSync(this.#recordFile);
    this.#recordFile = undefined;
  }
}
