import type { Json } from "../../../model/index.ts";
import type { ProgramClient } from "../../workloads/programs/client.ts";
import {
  numberIn,
  readResponse,
  unwritten,
  writerNumber,
} from "../../workloads/programs/configuration-task.ts";
import type { ResponseShape } from "../../workloads/programs/lines.ts";
import { listsExactly, names } from "../../workloads/programs/membership-task.ts";
import type { CopyRequest } from "./director.ts";

export type ChangeRequest = Exclude<CopyRequest, "reads">;

/** An operation that changes the state. */
export interface StateChange {
  readonly op: string;
  /** Called once, when the request is sent. */
  readonly value: () => Json;
  /** Called when the operation has ended. If it has not succeeded, the change stays due. */
  readonly onEnd: (hasSucceeded: boolean) => Promise<void> | void;
}

/** What some copies change, and others follow. It knows what was asked of each copy, and what it has done. */
export interface SharedState {
  /** The request for a copy's view of the state. */
  readonly read: { readonly op: string; readonly shape: ResponseShape };
  /** The last step of a trial asks each copy for these, one round after the other. */
  readonly lastChanges: readonly ChangeRequest[];
  isReader(copy: number): boolean;
  /** Does nothing if such a change is not for this copy. */
  ask(copy: number, request: ChangeRequest): void;
  /** Undefined if the copy has done all that it was asked. */
  dueChange(copy: number): StateChange | undefined;
  /** True if a view shows all changes that have succeeded. */
  isCurrent(view: Json): boolean;
  /** Such as "member". Faults in the same standing probably run the same code. */
  standingOf(copy: number): string;
}

/** The members of a group. A copy that replaces a member joins under the same name, as a service would. */
export class Group implements SharedState {
  readonly read: SharedState["read"] = { op: "members", shape: names };
  readonly lastChanges: readonly ChangeRequest[] = ["joins", "leaves"];
  readonly #clients: readonly ProgramClient[];
  /** By copy: the name under which it should be a member. */
  readonly #wanted = new Map<number, string>();
  /** By copy: the name under which it has joined, and which of the client's processes did that. */
  readonly #joined = new Map<number, { readonly name: string; readonly process: number }>();

  constructor(clients: readonly ProgramClient[]) {
    this.#clients = clients;
  }

  isReader(): boolean {
    return true;
  }

  ask(copy: number, request: ChangeRequest): void {
    if (request === "leaves") this.#wanted.delete(copy);
    else if (!this.#wanted.has(copy)) this.#wanted.set(copy, this.#clients[copy]!.uniqueName());
  }

  dueChange(copy: number): StateChange | undefined {
    const [wanted, joined] = [this.#wanted.get(copy), this.#nameOf(copy)];
    if (wanted === joined) return undefined;
    return joined === undefined ? this.#join(copy, wanted!) : this.#leave(copy, joined);
  }

  #join(copy: number, name: string): StateChange {
    const client = this.#clients[copy]!;
    const process = client.copy;
    return {
      op: "join",
      value: () => name,
      onEnd: async (hasSucceeded) => {
        if (hasSucceeded) this.#joined.set(copy, { name, process });
        // It may be a member or not, and the contract has no request that settles this.
        else await client.restart();
      },
    };
  }

  #leave(copy: number, name: string): StateChange {
    return {
      op: "leave",
      value: () => name,
      onEnd: (hasSucceeded) => {
        if (hasSucceeded) this.#joined.delete(copy);
      },
    };
  }

  /** A new process knows nothing of the member that its predecessor was. */
  #nameOf(copy: number): string | undefined {
    const joined = this.#joined.get(copy);
    return joined?.process === this.#clients[copy]!.copy ? joined.name : undefined;
  }

  isCurrent(view: Json): boolean {
    return listsExactly(
      view,
      this.#clients.flatMap((_, copy) => this.#nameOf(copy) ?? []),
    );
  }

  standingOf(copy: number): string {
    return this.#wanted.has(copy) ? "member" : "outside";
  }
}

/** A number that one copy writes, and the others read. */
export class Configuration implements SharedState {
  readonly read: SharedState["read"] = { op: "read", shape: readResponse };
  /** The second write shows a watch that was not set again after the first. */
  readonly lastChanges: readonly ChangeRequest[] = ["writes", "writes"];
  readonly #writer: ProgramClient;
  #dueWrites = 0;
  #acknowledged: number = unwritten;

  constructor(clients: readonly ProgramClient[]) {
    this.#writer = clients[writerNumber]!;
  }

  isReader(copy: number): boolean {
    return copy !== writerNumber;
  }

  ask(copy: number): void {
    if (copy === writerNumber) this.#dueWrites++;
  }

  dueChange(copy: number): StateChange | undefined {
    if (copy !== writerNumber || this.#dueWrites === 0) return undefined;
    let number: number = unwritten;
    return {
      op: "write",
      // An unacknowledged write may or may not have happened, so each attempt uses a new number.
      value: () => (number = this.#writer.nextNumber()),
      onEnd: (hasSucceeded) => {
        if (!hasSucceeded) return;
        this.#acknowledged = number;
        this.#dueWrites--;
      },
    };
  }

  isCurrent(view: Json): boolean {
    return numberIn(view) === this.#acknowledged;
  }

  standingOf(copy: number): string {
    return this.isReader(copy) ? "reader" : "writer";
  }
}
