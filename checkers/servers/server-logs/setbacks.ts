import type { ParsedEntry, Said } from "./lines/index.ts";

/**
 * What speaks against a server's service:
 *
 *     refused-clients   it could not accept their connections, or their handshakes failed
 *     not-running       it told them that it does not serve
 *     jvm-error         a thread met a java.lang.Error
 */
export type SetbackKind = "refused-clients" | "not-running" | "jvm-error";

/** The setbacks of one kind since the last evidence of service. */
export interface Setback {
  readonly kind: SetbackKind;
  readonly count: number;
  /** The time of the first, in ms since 1970. */
  readonly sinceMs: number | undefined;
  /** The latest of them. */
  readonly quote: string;
}

/** A server logs that it serves a moment before it accepts sessions. */
const startupMsMax = 5000;

/** Follows what one process has logged against its service, since its latest evidence for it. */
export class Setbacks {
  readonly #byKind = new Map<SetbackKind, Setback>();
  #serviceMs: number | undefined;

  get all(): readonly Setback[] {
    return [...this.#byKind.values()];
  }

  /** It has finished its start, or joined a leader. */
  beginService(timeMs: number | undefined): void {
    this.#serviceMs = timeMs;
    this.#byKind.clear();
  }

  /** `id` is its myid. Since 3.6 a standalone server logs no session, so its writes stand for them. */
  read(entry: ParsedEntry, id: number | undefined, isStandalone: boolean): void {
    if (admitsClient(entry.says, id) || (isStandalone && entry.says.createsLog)) this.#byKind.clear();
    const kind = this.#kindOf(entry);
    if (kind === undefined) return;
    const { count = 0, sinceMs = entry.timeMs } = this.#byKind.get(kind) ?? {};
    const error = entry.exceptions.findIndex(({ says }) => says.jvmError);
    const { quote } = entry.warnings[Math.max(0, error)] ?? entry.message;
    this.#byKind.set(kind, { kind, count: count + 1, sinceMs, quote });
  }

  #kindOf(entry: ParsedEntry): SetbackKind | undefined {
    const { message, exceptions, timeMs } = entry;
    // The user may have declared a line harmless.
    const statements = [message, ...exceptions].filter(({ userPattern }) => userPattern?.verdict !== "holds");
    if (statements.some((each) => isJvmError(each.says, entry))) return "jvm-error";
    if (statements.some(({ says }) => says.refusesClient)) return "refused-clients";
    if (!statements.some(({ says }) => says.notRunning)) return undefined;
    return (timeMs ?? Infinity) - (this.#serviceMs ?? -Infinity) > startupMsMax ? "not-running" : undefined;
  }
}

/** The one Error that a server expects: it looks for Jetty by loading it, and then does without. */
export function isJvmError({ jvmError }: Said, entry: ParsedEntry): boolean {
  return jvmError !== undefined && entry.says.lacksJetty === undefined;
}

/** Every server commits every session. The first byte of its id names the server that has opened it. */
function admitsClient(says: Said, id: number | undefined): boolean {
  if (says.sessionEstablished || says.revalidates || says.authenticates) return true;
  if (says.commitsSession === undefined) return false;
  return id === undefined || Math.floor(says.commitsSession.session / 2 ** 56) === id % 256;
}
