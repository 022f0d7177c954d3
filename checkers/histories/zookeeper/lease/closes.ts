import { nsPerMs } from "../../../support/time-units.ts";
import { isUnknownSession } from "../history/calls.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";

/** A client may note the opening or the close of its session this much later than its server does. */
export const expirySlackMsDefault = 1000;

/** The attempts to close sessions. To everybody else, a close looks like an expiry. */
export class Closes {
  readonly #firstNs = new Map<string, number>();
  /** Each may have ended any one session. */
  readonly #unnamedNs: number[] = [];

  static of({ closings, endedByFault, events }: ZookeeperHistory): Closes {
    const closes = new Closes();
    for (const { session, invokedAt } of closings.filter(({ outcome }) => outcome !== "unsent"))
      closes.add(isUnknownSession(session) ? undefined : session, events.timeAt(invokedAt));
    for (const [session, index] of endedByFault) closes.add(session, events.timeAt(index));
    return closes;
  }

  add(session: string | undefined, sentNs: number): void {
    if (session === undefined) this.#unnamedNs.push(sentNs);
    else this.#firstNs.set(session, Math.min(this.#firstNs.get(session) ?? Infinity, sentNs));
  }

  /** Call it in the order of the expiries, because it may use up an unnamed close. */
  explain(session: string, expiredNs: number, slackMs: number = expirySlackMsDefault): boolean {
    const isInTime = (sentNs: number): boolean => sentNs <= expiredNs + slackMs * nsPerMs;
    if (isInTime(this.#firstNs.get(session) ?? Infinity)) return true;
    const at = this.#unnamedNs.findIndex(isInTime);
    if (at >= 0) this.add(session, this.#unnamedNs.splice(at, 1)[0]!);
    return at >= 0;
  }
}
