import { counterOf, epochOf, nameOf, type Server } from "../../../model/index.ts";
import { ZabExecution, type StepName, type StepParameters, type ZabZxid } from "../../../model/zab/index.ts";
import type { EmbeddedEnsemble } from "../ensemble.ts";
import type { LinkMessage } from "../messages.ts";
import type { TracedAction } from "../trace.ts";
import type { HistoryPrefix, HistoryEntry } from "../zab-state.ts";

/** A failure shows this many steps before it. */
const recentMax = 12;

/**
 * Runs the model of ZAB beside the embedded ensemble. After each event, the model must allow the steps that
 * the servers report, keep its invariants, and have the ensemble's disks and messages: a refinement mapping
 * (Abadi and Lamport, 1991).
 *
 * - An embedded leader handles its messages to itself at once, and does not report that.
 * - A PROPOSE, ACK or COMMIT with several transactions counts as that many messages.
 * - A message that a follower is writing to its disk is still under way.
 * - Nobody reads from a connection that one end has closed, so its messages are not compared.
 */
export class Refinement {
  /** The first difference and the steps before it; undefined if there is none. */
  failure: string | undefined;
  readonly #ensemble: EmbeddedEnsemble;
  readonly #model: ZabExecution;
  /** The values that the model gave to transactions. */
  readonly #values = new Map<HistoryEntry, number>();
  #recent: readonly string[] = [];

  constructor(ensemble: EmbeddedEnsemble) {
    this.#ensemble = ensemble;
    this.#model = new ZabExecution(ensemble.settings.voters);
  }

  /** How often each step was taken. */
  get taken(): ReadonlyMap<string, number> {
    return this.#model.taken;
  }

  /** Takes the steps of one event, and compares the states. */
  walk(steps: readonly TracedAction[]): void {
    if (this.failure !== undefined) return;
    for (const step of steps) {
      this.#recent = [...this.#recent, step.join(" ")].slice(-recentMax);
      if (!this.#take(step)) return this.#fail("the last step is not possible");
    }
    for (const [id, server] of this.#model.servers.entries()) this.#compareServer(id, server);
    this.#compareMessages();
  }

  #take([name, ...ids]: TracedAction): boolean {
    const model = this.#model;
    const parameters = ids.map((id) => model.servers[id]!);
    const [actor, other] = parameters as [Server, Server];
    if (name === "disconnects")
      return model.take("LoseFollower", actor, other) || model.take("DropFollower", actor, other);
    if (name === "leaves") {
      // In the model, a role begins with its first connection.
      if (model.state.leader[actor] === null) return true;
      return model.take("LoseLeader", actor) || model.take("StepDown", actor) || model.take("Crash", actor);
    }
    if (!model.take(name, ...(parameters as StepParameters[StepName]))) return false;
    if (model.state.leader[actor] === actor) this.#followItself(actor);
    if (name === "Propose") {
      const log = model.state.log[actor];
      this.#values.set(this.#ensemble.servers[ids[0]!]!.zab.history[log.length - 1]!, log.at(-1)!.value);
    }
    return true;
  }

  #followItself(leader: Server): void {
    if (this.#model.take("AcceptHistory", leader)) this.#model.take("CountSynced", leader, leader);
    if (this.#model.take("AcceptProposal", leader)) this.#model.take("CountAck", leader, leader);
    this.#model.take("StartServing", leader);
    this.#model.take("Deliver", leader);
  }

  #compareServer(id: number, server: Server): void {
    const { state } = this.#model;
    const { zab } = this.#ensemble.servers[id]!;
    const name = nameOf(server);
    this.#expect(`acceptedEpoch of ${name}`, zab.acceptedEpoch, state.acceptedEpoch[server]);
    this.#expect(`currentEpoch of ${name}`, zab.currentEpoch, state.currentEpoch[server]);
    this.#expect(`the log of ${name}`, this.#log(zab.currentHistory), state.log[server]);
    const delivered = zab.zabState === "BROADCAST" ? zab.lastCommitted : null;
    this.#expect(`what ${name} has delivered`, delivered, state.delivered[server]);
    const broken = this.#model.brokenInvariant(server);
    if (broken !== undefined) this.#fail(`${name} breaks ${broken}`);
  }

  #compareMessages(): void {
    const { state, servers } = this.#model;
    for (const link of this.#ensemble.links) {
      if (!link.leaderOpen || !link.learnerOpen) continue;
      const leader = servers[link.leader.id]!;
      const follower = servers[link.learner.id]!;
      const down = [link.processing ?? [], link.inbox, link.toLearner.contents].flat();
      const up = [...link.deferred, ...link.toLeader.contents];
      const name = nameOf(follower);
      this.#expect(
        `the way to ${name}`,
        down.flatMap((each) => this.#messages(each)),
        state.toFollower[follower],
      );
      this.#expect(
        `the way from ${name}`,
        up.flatMap((each) => this.#messages(each)),
        state.toLeader[leader][follower],
      );
    }
  }

  /** The model's messages for one of the ensemble: none, one or several. */
  #messages(message: LinkMessage): readonly object[] {
    switch (message.type) {
      case "CEPOCH":
      case "NEWEPOCH":
        return [message];
      case "ACKEPOCH": {
        const promise = { currentEpoch: message.epoch, log: this.#log(message.history) };
        return [{ type: "ACK-E", promise: message.isPromise ? promise : null }];
      }
      case "NEWLEADER":
        return [{ type: "NEWLEADER", history: this.#log(message.history) }];
      case "ACKLD":
        return [{ type: "ACK-LD" }];
      case "COMMITLD":
        return [{ type: "COMMIT-LD", zxid: pair(message.zxid) }];
      case "PROPOSE":
        return message.transactions.map((each) => ({
          type: "PROPOSE",
          transaction: this.#transaction(each),
        }));
      case "ACK":
      case "COMMIT":
        return message.transactions.map(({ zxid }) => ({ type: message.type, zxid: pair(zxid) }));
      default:
        return [];
    }
  }

  #log({ log, length }: HistoryPrefix): readonly object[] {
    return log.slice(0, length).map((each) => this.#transaction(each));
  }

  #transaction(logged: HistoryEntry): object {
    return { zxid: pair(logged.zxid), value: this.#values.get(logged) };
  }

  #expect(what: string, ofEnsemble: unknown, ofModel: unknown): void {
    const [real, expected] = [JSON.stringify(ofEnsemble), JSON.stringify(ofModel, logsAsArrays)];
    if (real !== expected) this.#fail(`${what} is ${real}, but in the model ${expected}`);
  }

  #fail(text: string): void {
    const at = (this.#ensemble.clock.now() / 1e9).toFixed(6);
    this.failure ??= `at ${at} s: ${text}\nafter ${this.#recent.join(", ")}`;
  }
}

function logsAsArrays(_: string, value: unknown): unknown {
  return value instanceof Object && Symbol.iterator in value ? [...(value as Iterable<unknown>)] : value;
}

function pair(zxid: number): ZabZxid {
  return [epochOf(zxid), counterOf(zxid)];
}
