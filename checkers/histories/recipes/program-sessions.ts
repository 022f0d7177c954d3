import type { Event } from "../../../model/index.ts";
import { firstAtLeast } from "../../../model/ascending.ts";
import { clientOfProgram } from "../../../model/recipes/index.ts";

type Client = Event["process"];

/** A program has connected, or has sent a request with another of its sessions than the last one. */
interface Changes {
  readonly indexes: number[];
  readonly sessions: string[];
}

/** Which session each program used when. Its operations name none, but its traffic does. */
export class ProgramSessions {
  readonly #changes = new Map<Client, Changes>();

  constructor(events: readonly Event[]) {
    const clientOfSession = new Map<string, Client>();
    for (const { process, type, f, value, session, index } of events) {
      const grantee = f === "session" ? clientOfProgram(process) : undefined;
      if (grantee !== undefined) {
        clientOfSession.set(String(value), grantee);
        this.#note(grantee, index, String(value));
      }
      if (type !== "invoke" || session === undefined) continue;
      const sender = clientOfSession.get(session);
      if (sender !== undefined && this.#changes.get(sender)!.sessions.at(-1) !== session)
        this.#note(sender, index, session);
    }
  }

  /** The session of the program behind a client's event; undefined if its traffic is not recorded. */
  sessionAt({ process, index }: Event): string | undefined {
    const { indexes = [], sessions = [] } = this.#changes.get(process) ?? {};
    return sessions[firstAtLeast(indexes, index) - 1];
  }

  /** The session of the program behind a client's event, if it uses no other one until this index. */
  onlySession(event: Event, to: number): string | undefined {
    const { indexes = [], sessions = [] } = this.#changes.get(event.process) ?? {};
    const later = sessions.slice(firstAtLeast(indexes, event.index), firstAtLeast(indexes, to));
    const session = this.sessionAt(event);
    return later.every((other) => other === session) ? session : undefined;
  }

  /** How often a client's program has connected, or changed its session, between two indexes. */
  countChanges(client: Client, from: number, to: number): number {
    const { indexes = [] } = this.#changes.get(client) ?? {};
    return firstAtLeast(indexes, to) - firstAtLeast(indexes, from);
  }

  #note(client: Client, index: number, session: string): void {
    const changes = this.#changes.getOrInsertComputed(client, () => ({ indexes: [], sessions: [] }));
    changes.indexes.push(index);
    changes.sessions.push(session);
  }
}
