import { redact, unnamedRole } from "../../../model/index.ts";
import { cannotExecute, hasCrashed, succeeded } from "../../../model/history/index.ts";
import type { Token } from "../../../model/recipes/index.ts";
import type { ApplicationNode } from "./application-node.ts";
import { runBeside } from "./command.ts";
import type { Environment } from "./process-handle.ts";
import { lastLinesOf } from "./output-log.ts";

const pauseMs = 100;
/** A probe that takes longer has shown nothing. */
const limitMs = 10_000;
const rolesMax = 10_000;

/** The role in a line such as "holds shard-1 17", with its fencing token. Any other line means nothing. */
export function parseRole(line: string): readonly [role: string, token: Token | undefined] | undefined {
  const [, role, token] = /^holds +([\w.:/-]{1,100})(?: +(-?\d{1,30}))?$/.exec(line.trim()) ?? [];
  if (role === undefined) return undefined;
  if (token === undefined) return [role, undefined];
  return [role, Number.isSafeInteger(Number(token)) ? Number(token) : String(BigInt(token))];
}

/**
 * Asks one node again and again which roles it holds, and records the answers as claims. An answer was true
 * at some moment of its probe. So a claim lasts from the end of the first probe to the beginning of the last.
 */
export class Probe {
  readonly node: ApplicationNode;
  readonly #command: string;
  readonly #environment: Environment;
  readonly #namedRoles: Set<string>;
  readonly #stop = new AbortController();
  #running: Promise<void> | undefined;
  /** When the last probe began that gave an answer. */
  #answeredNs: number | undefined;
  /** By role, while the node holds it. `lastSeenNs` is when the last probe began. */
  readonly #claims = new Map<string, { readonly token: Token | undefined; readonly lastSeenNs: number }>();
  #last: { readonly how: string | undefined; readonly lines: readonly string[] } | undefined;

  /** All probes of a run add to `namedRoles`. Once it has one, a success without a role means that there is none. */
  constructor(node: ApplicationNode, command: string, environment: Environment, namedRoles: Set<string>) {
    this.node = node;
    this.#command = command;
    this.#environment = environment;
    this.#namedRoles = namedRoles;
    node.onKill = () => this.#claim(new Map(), 0);
  }

  /** True if a probe that began at this time or later has shown the role, and none has denied it. */
  holds(role: string, sinceNs: number = -Infinity): boolean {
    return (this.#claims.get(role)?.lastSeenNs ?? NaN) >= sinceNs;
  }

  /** True once a probe has said yes or no. */
  get hasAnswered(): boolean {
    return this.#answeredNs !== undefined;
  }

  /** "ended with exit code 127", for the last probe. */
  get ending(): string {
    const { how = `no exit within ${limitMs / 1000} s`, lines = [] } = this.#last ?? {};
    return `ended with ${how}${lines.length === 0 ? "" : `, and last wrote ${JSON.stringify(lines.at(-1))}`}`;
  }

  /** True if the shell cannot run the command. */
  get isBroken(): boolean {
    return cannotExecute(this.#last?.how);
  }

  /** Rejects only for a bug. */
  start(): Promise<void> {
    return (this.#running = this.#run());
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  async #run(): Promise<void> {
    while (!this.#stop.signal.aborted) {
      if (this.node.isRunning) await this.#ask();
      await this.node.context.sleep(pauseMs);
    }
    this.#claim(new Map(), 0);
  }

  async #ask(): Promise<void> {
    const askedNs = this.node.context.now();
    let lines: readonly string[] = [];
    const roles = new Map<string, Token | undefined>();
    const onLines = (text: string): void => {
      lines = lastLinesOf([...lines, ...redact(text).split("\n")]);
      for (const found of text.split("\n").map(parseRole))
        if (found && roles.size < rolesMax) roles.set(...found);
    };
    const request = {
      command: this.#command,
      environment: this.#environment,
      limitMs,
      signal: this.#stop.signal,
    };
    const how = await runBeside(this.node.host, { ...request, onLines });
    this.#last = { how, lines };
    const isAnswer = how !== undefined && !this.isBroken && !hasCrashed(how);
    if (!isAnswer || !this.node.isRunning) roles.clear();
    for (const role of roles.keys()) this.#namedRoles.add(role);
    if (how === succeeded && this.node.isRunning && this.#namedRoles.size === 0)
      roles.set(unnamedRole, undefined);
    this.#claim(roles, askedNs);
    if (isAnswer) this.#answeredNs = askedNs;
  }

  /** Makes these roles the node's only ones. A new token is a new claim. */
  #claim(roles: ReadonlyMap<string, Token | undefined>, askedNs: number): void {
    const keyOf = (key: string): { key?: string } => (key === unnamedRole ? {} : { key });
    for (const [role, { token, lastSeenNs }] of this.#claims) {
      if (roles.has(role) && roles.get(role) === token) continue;
      this.node.recordEvent("believes-no-more", { ...keyOf(role), lastSeenNs });
      this.#claims.delete(role);
    }
    for (const [role, token] of roles) {
      const fence = token === undefined ? {} : { token, deniedNs: this.#answeredNs ?? 0 };
      if (!this.#claims.has(role))
        this.node.recordEvent("believes", role === unnamedRole ? null : { ...keyOf(role), ...fence });
      this.#claims.set(role, { token, lastSeenNs: askedNs });
    }
  }
}
