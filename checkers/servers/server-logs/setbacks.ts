import { type RefusalStreak, extendStreak, isLasting } from "./lasting-refusal.ts";
import { type ParsedEntry, type Said, shortened } from "./lines/index.ts";

/**
 * What speaks against a server's service:
 *
 *     refused-clients   it could not accept their connections, or their handshakes failed
 *     lasting-refusal   it keeps refusing some clients, even if it admits others
 *     not-running       it told them that it does not serve
 *     jvm-error         a thread met a java.lang.Error
 *     other-output      its log ends with an error of another program, such as its start script
 */
export type SetbackKind =
  | "refused-clients"
  | "lasting-refusal"
  | "not-running"
  | "jvm-error"
  | "other-output";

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
  /** By whether the clients were ahead of the server. */
  readonly #streaks = new Map<boolean, RefusalStreak>();
  #serviceMs: number | undefined;
  #lastMs: number | undefined;

  get all(): readonly Setback[] {
    const lasting = [...this.#streaks.values()]
      .filter((streak) => isLasting(streak, this.#lastMs))
      .map(({ count, sinceMs, quote }): Setback => ({ kind: "lasting-refusal", count, sinceMs, quote }));
    return [...this.#byKind.values(), ...lasting];
  }

  /** It has finished its start, or joined a leader. */
  beginService(timeMs: number | undefined): void {
    this.#serviceMs = timeMs;
    this.#byKind.clear();
    this.#streaks.clear();
  }

  /** `id` is its myid. Since 3.6 a standalone server logs no session, so its writes stand for them. */
  read(entry: ParsedEntry, id: number | undefined, isStandalone: boolean): void {
    if (admitsClient(entry.says, id) || (isStandalone && entry.says.createsLog)) this.#byKind.clear();
    this.#lastMs = entry.timeMs ?? this.#lastMs;
    const reached = (entry.says.writesSnapshot ?? entry.says.createsLog)?.zxid ?? -1;
    if (reached >= (this.#streaks.get(true)?.seen ?? Infinity)) this.#streaks.delete(true);
    if (entry.says.clientAhead && entry.message.userPattern?.verdict !== "holds")
      this.#streaks.set(true, extendStreak(this.#streaks.get(true), entry, shortened(entry.message.quote)));
    const kind = this.#kindOf(entry);
    if (kind === undefined) return;
    const { count = 0, sinceMs = entry.timeMs } = this.#byKind.get(kind) ?? {};
    const error = entry.exceptions.findIndex(({ says }) => says.jvmError);
    const { quote } = entry.warnings[Math.max(0, error)] ?? entry.message;
    this.#byKind.set(kind, { kind, count: count + 1, sinceMs, quote });
    if (kind === "refused-clients")
      this.#streaks.set(false, extendStreak(this.#streaks.get(false), entry, quote));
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
