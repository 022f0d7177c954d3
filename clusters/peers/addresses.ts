import { type Zxid, counterOf, epochOf, formatZxid, makeZxid } from "../../model/index.ts";
import {
  type Conduct,
  type Configuration,
  Deviation,
  type Id,
  type Setup,
  wrongField,
} from "../../model/peers/index.ts";
import { modelZxids } from "../../model/zookeeper/index.ts";
import type { Network, PortKind } from "./network.ts";

/** The real zxid for one of the model. */
export function realZxid(zxid: number): Zxid {
  return zxid < 0 ? zxid : makeZxid(modelZxids.epochOf(zxid), modelZxids.counterOf(zxid));
}

/** The reverse. Throws Deviation for a zxid that no episode has. */
export function modelZxid(zxid: Zxid): number {
  if (zxid < 0) return zxid;
  if (counterOf(zxid) > modelZxids.counterMax)
    throw new Deviation("wrong-field", { kind: "zxid", value: formatZxid(zxid) }, { kind: "known-zxid" });
  return modelZxids.makeZxid(epochOf(zxid), counterOf(zxid));
}

/** Where the servers of an episode listen. */
export class Addresses {
  readonly setup: Setup;
  readonly #network: Network;

  constructor(setup: Setup, network: Network) {
    this.setup = setup;
    this.#network = network;
  }

  port(kind: PortKind, id: Id): number {
    return id === this.setup.tested ? this.#network.testedPort(kind) : this.#network.peerPort(kind, id);
  }

  /** One line of zoo.cfg for each server. */
  members(voters: readonly Id[]): readonly string[] {
    return Array.from({ length: this.setup.servers }, (_, at) => at + 1).map(
      (id) =>
        `server.${id}=127.0.0.1:${this.port("quorum", id)}:${this.port("election", id)}:${voters.includes(id) ? "participant" : "observer"}`,
    );
  }

  /** `QuorumMaj.toString` */
  text({ voters, version }: Configuration): string {
    return [...this.members(voters), `version=${realZxid(version).toString(16)}`].join("\n");
  }

  /**
   * Throws Deviation unless the server's text says the same. Without reconfig, releases differ in the version, so
   * only the baseline can tell whether that is right. Returns it.
   */
  require(of: Conduct, text: string, configuration: Configuration): number {
    const [saw, allowed] = [text, this.text(configuration)].map((each) =>
      each
        .replaceAll(/;.*/g, "")
        .split("\n")
        .filter((line) => this.setup.reconfigEnabled === true || !line.startsWith("version="))
        .toSorted()
        .join(" ")
        .replaceAll(/127\.0\.0\.1:\d+:\d+:/g, (address) =>
          this.text(configuration).includes(address) ? "" : address,
        ),
    );
    if (saw !== allowed) throw wrongField("wrong-field", of, "configuration", [`'${saw}'`, `'${allowed}'`]);
    return modelZxid(Number.parseInt(/^version=(\w+)/m.exec(text)?.[1] ?? "0", 16));
  }
}
