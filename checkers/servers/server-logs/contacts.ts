import { type LogEntry, briefRootCause } from "./log-entries.ts";

/** A connection that a server could not open. */
export interface FailedCall {
  readonly address: string;
  /** Undefined if no exception follows the line. */
  readonly error: string | undefined;
}

/**
 * What a server last logged about a peer in an election. Of two servers, the one with the greater id keeps
 * their connection. The other only connects and hangs up, and then `awaits-call`.
 */
export type Contact = (
  | { readonly kind: "vote" | "awaits-call" }
  | ({ readonly kind: "failed" } & FailedCall)
) & {
  readonly timeMs: number | undefined;
};

/** A server calls each missing peer again at each timeout, and a call can take longer than one of them. */
const timeoutsPerCallMax = 2;
/** A healthy election can time out once or twice, with 400 and 800 ms. */
const usualTimeoutsMsMax = 2000;

/** What a server has logged in one term about its connections to the others. Peers are named by their ids. */
export class Contacts {
  /** Its last failed call to the port of its leader. It may have succeeded in a later try. */
  leaderCall: FailedCall | undefined;
  readonly #last = new Map<number, { readonly contact: Contact; readonly timeouts: number }>();
  readonly #voters = new Set<number>();
  #timeouts = 0;
  #timeoutsMs = 0;

  get peers(): readonly number[] {
    return [...this.#last.keys()];
  }

  /** True if it has waited for votes for longer than a healthy election takes. */
  get isTimingOut(): boolean {
    return this.#timeoutsMs > usualTimeoutsMsMax;
  }

  hasVoteFrom(peer: number): boolean {
    return this.#voters.has(peer);
  }

  /** A call that succeeds logs nothing. So a failure that has stopped recurring is over, and is left out. */
  latestWith(peer: number): Contact | undefined {
    const last = this.#last.get(peer);
    return last && this.#timeouts - last.timeouts <= timeoutsPerCallMax ? last.contact : undefined;
  }

  read({ message, timeMs, exceptions: [exception] }: LogEntry): void {
    const [, timeoutMs] = timeout.exec(message) ?? [];
    if (timeoutMs !== undefined) {
      this.#timeouts++;
      this.#timeoutsMs += Number(timeoutMs);
    }
    const voter = peerIn(message, vote);
    if (voter !== undefined) {
      this.#voters.add(voter);
      this.#note(voter, { kind: "vote", timeMs });
    }
    const called = peerIn(message, hangsUp);
    if (called !== undefined) this.#note(called, { kind: "awaits-call", timeMs });

    const error = (): string | undefined => exception && briefRootCause(exception);
    const [, peer, address] = failedCall.exec(message) ?? [];
    if (address !== undefined) this.#note(Number(peer), { kind: "failed", timeMs, address, error: error() });
    const [, leader] = failedLeaderCall.exec(message) ?? [];
    if (leader !== undefined) this.leaderCall = { address: leader, error: error() };
  }

  #note(peer: number, contact: Contact): void {
    this.#last.set(peer, { contact, timeouts: this.#timeouts });
  }
}

const timeout = /^Notification time out: (\d+)/;
// Each of the next two has the form of newer releases, and then that of 3.4 and early 3.5.
const vote = /^Notification: .*?(?:\bn\.sid:(\d+)|\b(\d+) \(n\.sid\))/;
const hangsUp = /^Have smaller server identifier, .*?\((?:myId:\d+ --> sid:(\d+)|(\d+), \d+)\)/;
const failedCall = /^Cannot open (?:secure )?channel to (\d+) at election address ([!-~]{1,300})/;
const failedLeaderCall = /^(?:Unexpected exception, .*\bconnecting|Failed connect) to ([!-~]{1,300})/;

export function isAboutContact(message: string): boolean {
  return [timeout, vote, hangsUp, failedCall, failedLeaderCall].some((pattern) => pattern.test(message));
}

function peerIn(message: string, pattern: RegExp): number | undefined {
  const match = pattern.exec(message);
  return match === null ? undefined : Number(match[1] ?? match[2]);
}
