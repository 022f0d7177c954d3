import { type Id, type Notification, statedIn, wrongField } from "../../model/peers/index.ts";
import { JuteReader } from "../protocol/jute-reader.ts";
import { JuteWriter } from "../protocol/jute-writer.ts";
import { readGreeting, serverStates } from "../protocol/quorum-messages.ts";
import { type Addresses, modelZxid, realZxid } from "./addresses.ts";
import { Unsupported } from "./jvm.ts";
import type { Machine } from "./machine.ts";
import { type Network, type Wire, framed } from "./network.ts";

const greetingVersion = -65_536;
const notificationVersion = 2;
/** An observer votes with Long.MIN_VALUE. */
const none = -(2n ** 63n);

/** The tested server's connections for elections. Of two servers, the one with the higher id dials. */
export class VoteWires {
  readonly wires: Map<Id, Wire> = new Map();
  readonly #addresses: Addresses;
  readonly #network: Network;
  readonly #machine: Machine;

  constructor(addresses: Addresses, network: Network, machine: Machine) {
    this.#addresses = addresses;
    this.#network = network;
    this.#machine = machine;
  }

  async #dial(peer: Id): Promise<Wire> {
    const wire = await this.#network.dial(this.#machine, "election");
    const writer = new JuteWriter();
    const isNew = this.#addresses.setup.isOld !== true;
    if (isNew) writer.i64(greetingVersion);
    writer.i64(peer);
    if (isNew) writer.string(`127.0.0.1:${this.#addresses.port("election", peer)}`);
    wire.socket.write(writer.take());
    return wire;
  }

  /** A server with the lower id dials only to be dialled. */
  async #accept(peer: Id): Promise<Wire> {
    const { tested } = this.#addresses.setup;
    const wire = await this.#network.accept("election", peer);
    const greeting = await wire.required({ kind: "greeting", peer }, (bytes) => readGreeting(bytes)?.length);
    const allowed = `${tested} at 127.0.0.1:${this.#addresses.port("election", tested)}`;
    const saw = `${readGreeting(greeting)!.message!.details!["server"]} at ${greeting.toString("latin1", 20)}`;
    if (saw !== allowed)
      throw wrongField("wrong-field", { kind: "greeting", peer }, "sender", [saw, allowed]);
    if (peer < tested) return wire;
    wire.socket.destroy();
    return this.#dial(peer);
  }

  async send(peer: Id, notification: Notification): Promise<void> {
    if (!this.wires.has(peer)) this.wires.set(peer, await this.#dial(peer));
    this.wires.get(peer)!.socket.write(encodeNotification(this.#addresses, notification));
  }

  /** Throws Deviation for a wrong configuration. The model compares the other fields. */
  async receive(peer: Id, expected: Notification): Promise<Notification> {
    if (!this.wires.has(peer)) this.wires.set(peer, await this.#accept(peer));
    const bytes = await this.wires
      .get(peer)!
      .required({ kind: "vote", vote: statedIn(expected), peer }, framed);
    const reader = new JuteReader(bytes, 4);
    const state = (serverStates[reader.i32("state")] ?? "no state") as Notification["state"];
    const [leader, zxid, round, epoch] = ["leader", "zxid", "round", "epoch"].map((field) => {
      const value = reader.bigint(field);
      return value === none ? -1 : Number(value);
    }) as [number, number, number, number];
    const version = reader.i32("version");
    if (version > notificationVersion)
      throw new Unsupported(`its notifications have the version ${version}, which no release has`);
    const { configuration } = expected;
    this.#addresses.require(
      { kind: "any-vote" },
      version < notificationVersion ? "" : reader.string("configuration"),
      configuration,
    );
    return { state, leader, zxid: modelZxid(zxid), round, epoch, configuration };
  }
}

/**
 * `FastLeaderElection.buildMsg`. A server of 3.4 sends no configuration. One of 3.3 sends no epoch either, so
 * its vote says the same only if its zxid has that epoch.
 */
function encodeNotification(
  addresses: Addresses,
  { state, leader, zxid, round, epoch, configuration }: Notification,
): Buffer {
  const { isOld } = addresses.setup;
  const writer = new JuteWriter();
  const long = (value: number): void =>
    value < 0 ? writer.hex64(`0x${(-none).toString(16)}`) : writer.i64(value);
  writer.frame(() => {
    writer.i32(serverStates.indexOf(state));
    for (const value of [leader, realZxid(zxid), round]) long(value);
    if (isOld === true && state === "LOOKING" && Math.floor(realZxid(zxid) / 2 ** 32) === epoch) return;
    long(epoch);
    writer.i32(isOld === true ? 1 : notificationVersion);
    if (isOld !== true) writer.string(addresses.text(configuration));
  });
  return writer.take();
}
