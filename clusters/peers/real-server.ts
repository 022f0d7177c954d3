import type { EventDraft } from "../../model/index.ts";
import {
  Deviation,
  type Ends,
  type DiskStepFault,
  type Files,
  type Gate,
  type History,
  type Id,
  type Notification,
  type Packet,
  type Point,
  type Request,
  type Setup,
  type TestedServer,
  closed,
  contains,
} from "../../model/peers/index.ts";
import { Addresses, modelZxid, realZxid } from "./addresses.ts";
import { Clients } from "./clients.ts";
import { Contents } from "./contents.ts";
import { DiskReader, afterPowerCut } from "./disk.ts";
import type { Host } from "./host.ts";
import { unanswered } from "./jvm.ts";
import type { FileMap } from "./machine.ts";
import type { Wire } from "./network.ts";
import { Packets, splitPacket } from "./packets.ts";
import { firstFiles, limits } from "./settings.ts";
import { VoteWires } from "./votes.ts";

/** What has happened in an episode. */
export type Happening =
  | { readonly is: "open" | "close"; readonly ends: Ends }
  | {
      readonly is: "packet";
      readonly ends: Ends;
      readonly from: Id;
      readonly packet: Packet;
      /** As the tested server has sent it. The model has no fields for a packet that it did not expect. */
      readonly bytes?: Buffer;
    }
  | { readonly is: "vote"; readonly from: Id; readonly to: Id; readonly notification: Notification }
  | { readonly is: "restart"; readonly fault: DiskStepFault }
  | { readonly is: "client"; readonly event: EventDraft };

/** A leader checks its quorum at every second one. */
const halfTicksMax = 500;

/** A real server, for one episode. */
export class RealServer implements TestedServer {
  readonly packets: Packets;
  readonly contents: Contents;
  readonly disk: DiskReader;
  readonly #host: Host;
  readonly #tested: Id;
  readonly #addresses: Addresses;
  readonly #votes: VoteWires;
  readonly #clients: Clients;
  readonly #record: (happening: Happening) => void;
  /** By learner. */
  readonly #links = new Map<Id, Wire>();
  /** How many packets the tested learner has been sent on its connection. */
  #passed = 0;

  constructor(host: Host, setup: Setup, record: (happening: Happening) => void) {
    const { network, machine } = host;
    this.#host = host;
    this.#tested = setup.tested;
    this.#record = record;
    this.#addresses = new Addresses(setup, network);
    this.contents = new Contents(this.#addresses);
    this.packets = new Packets(this.#addresses, this.contents);
    this.#votes = new VoteWires(this.#addresses, network, machine);
    this.disk = new DiskReader(this.contents);
    this.#clients = new Clients(
      setup.tested,
      this.contents,
      () => network.dial(machine, "client"),
      (event) => record({ is: "client", event }),
    );
  }

  name(zxid: number, history: History): void {
    this.contents.name(zxid, history);
  }

  #wireOf({ learner, leader }: Ends): Wire | undefined {
    return learner === this.#tested || leader === this.#tested ? this.#links.get(learner) : undefined;
  }

  async open({ learner, leader }: Ends): Promise<void> {
    const { network, machine, jvm } = this.#host;
    this.#record({ is: "open", ends: { learner, leader } });
    if (learner === this.#tested) {
      this.#links.get(learner)?.socket.destroy();
      this.#links.set(learner, await network.accept("quorum", leader));
      this.#passed = jvm.reports.reads = 0;
    } else if (leader === this.#tested) {
      this.#links.set(learner, await network.dial(machine, "quorum"));
      await jvm.until({ kind: "handler" }, () => jvm.reports.waits.delete("learner 0"));
    }
  }

  pass(ends: Ends, from: Id, packet: Packet, isCut: boolean = false): void {
    const wire = this.#wireOf(ends);
    if (!isCut) this.#record({ is: "packet", ends, from, packet });
    if (wire === undefined) return;
    const bytes = this.packets.encode(ends, from, packet);
    wire.socket.write(isCut ? bytes.subarray(0, bytes.length >> 1) : bytes);
    this.#passed++;
  }

  close(ends: Ends): void {
    this.#record({ is: "close", ends });
    this.#wireOf(ends)?.socket.end();
    if (ends.leader === this.#tested) this.#links.delete(ends.learner);
  }

  async receive(ends: Ends, expected: Packet): Promise<Packet> {
    for (;;) {
      const bytes = await this.#wireOf(ends)!.next({ kind: "packet", packet: expected }, splitPacket);
      if (bytes === null) return closed;
      const packet = this.packets.decode(ends, bytes, expected);
      // A leader pings until it has noticed that it has no quorum.
      if (packet.type === "PING" && expected === closed) continue;
      // Whether a leader still commits while it shuts down is a race, and no peer gets that commit.
      const isLate = expected === closed && ["COMMIT", "INFORM", "SYNC"].includes(packet.type);
      if (!isLate) this.#record({ is: "packet", ends, from: this.#tested, packet, bytes });
      return packet;
    }
  }

  /** A handler that has sent its packets reads from its socket, which counts as running. */
  async synchronizes(ends: Ends): Promise<boolean> {
    const { jvm } = this.#host;
    const wire = this.#wireOf(ends)!;
    let waits = 0;
    const outcome = await jvm.retry({ kind: "sync" }, async () => {
      await jvm.tell(`handler ${ends.learner}`);
      waits = jvm.reports.handler.endsWith("WAITING") ? waits + 1 : 0;
      return wire.unread.length > 0 || wire.isClosed ? "sends" : waits > 2 && "waits";
    });
    return outcome === "sends";
  }

  async notify(from: Id, to: Id, notification: Notification): Promise<void> {
    this.#record({ is: "vote", from, to, notification });
    if (to !== this.#tested) return;
    this.#host.jvm.reports.took.clear();
    await this.#votes.send(from, notification);
  }

  async receiveVote(peer: Id, expected: Notification): Promise<Notification> {
    const notification = await this.#votes.receive(peer, expected);
    this.#record({ is: "vote", from: this.#tested, to: peer, notification });
    return notification;
  }

  async hasQuorum(senders: readonly Id[], expected: boolean): Promise<boolean> {
    const { jvm } = this.#host;
    const { reports } = jvm;
    const hasTaken = (): boolean => senders.every((id) => reports.took.has(id));
    await jvm.until(
      { kind: expected ? "election-end" : "more-votes" },
      () => hasTaken() && (reports.election === "quorum" || (reports.election === "waits" && !expected)),
    );
    reports.took.clear();
    return reports.election === "quorum";
  }

  async restartsElection(): Promise<void> {
    const { wires } = this.#votes;
    await this.#host.jvm.until({ kind: "new-election" }, () =>
      wires.values().every(({ isClosed }) => isClosed),
    );
    wires.clear();
  }

  request(request: Request): Promise<void> {
    return this.#clients.request(request);
  }

  respond(request: Request, history: History): Promise<void> {
    return this.#clients.respond(request, history);
  }

  resume(at: Id, session: number, isValid?: boolean): Promise<void> {
    return this.#clients.resume(at, session, isValid);
  }

  disconnect(at: Id, isByServer: boolean): Promise<void> {
    return this.#clients.disconnect(at, isByServer);
  }

  read(least: History, most: History): Promise<number> {
    return this.#host.jvm.retry({ kind: "read", zxid: most.zxid }, async () => {
      const zxid = await this.#clients.read(least, most);
      return this.contents.historyOf(zxid) === most && modelZxid(zxid);
    });
  }

  async reach(point: Point): Promise<void> {
    const { jvm } = this.#host;
    const { reports } = jvm;
    if ("of" in point) await this.#awaitWait(point.at, point.of);
    else if (point.at === "next packet") await this.#awaitRead();
    else if (point.at === "logged") await this.#awaitLog(point.history);
    else if (point.at === "touched") await this.#awaitTouch(this.contents.sessionId(point.session));
    else if (point.at === "gate") await jvm.until({ kind: "gate", gate: point.gate }, () => reports.isHeld);
    else if ("history" in point) {
      const { at, history } = point;
      await jvm.until({ kind: at, zxid: history.zxid }, () => reports[at] >= realZxid(history.zxid));
    } else await jvm.until({ kind: "service" }, () => reports.isAtTick);
  }

  async #awaitRead(): Promise<void> {
    const { jvm } = this.#host;
    const wire = this.#links.get(this.#tested)!;
    const what = { kind: "next-packet" } as const;
    await jvm.until(what, () => jvm.reports.reads >= this.#passed || wire.isClosed);
    while (wire.isClosed) await wire.required(what, splitPacket);
  }

  async #awaitTouch(session: string): Promise<void> {
    const { jvm } = this.#host;
    await jvm.until({ kind: "touched", value: session }, () => jvm.reports.touched.delete(session));
  }

  async #awaitLog(history: History): Promise<void> {
    const { jvm } = this.#host;
    for (;;) {
      const { syncs } = jvm.reports;
      if (contains((await this.files()).synced.history, history)) return;
      await jvm.until({ kind: "logged", zxid: history.zxid }, () => jvm.reports.syncs > syncs);
    }
  }

  /** A leader that sends something instead has not waited for its quorum. */
  async #awaitWait(what: "epochs" | "promises" | "acks", id: Id): Promise<void> {
    const { jvm } = this.#host;
    const allowed = { kind: "wait", of: what } as const;
    const isSyncing = what === "acks" && id === this.#tested;
    const early = (): [Id, Wire] | undefined =>
      this.#links
        .entries()
        .find(([learner, { unread }]) => !isSyncing && learner !== this.#tested && unread.length > 0);
    const sender = await jvm.until(allowed, () => jvm.reports.waits.delete(`${what} ${id}`) || early());
    if (sender === true) return;
    const packet = await this.receive(
      { learner: sender[0], leader: this.#tested },
      { type: "CLOSED", zxid: -1 },
    );
    throw new Deviation("wrong-packet", { kind: "packet", packet }, allowed);
  }

  hold(gate: Gate): Promise<void> {
    return this.#host.jvm.tell(`hold ${gate}`);
  }

  async release(): Promise<void> {
    const { jvm } = this.#host;
    await jvm.tell("nothing");
    const { isHeld, syncs, applications } = jvm.reports;
    jvm.reports.isHeld = false;
    await jvm.tell("release");
    if (isHeld)
      await jvm.until(
        { kind: "release" },
        () => jvm.reports.syncs > syncs || jvm.reports.applications > applications,
      );
  }

  async timeOut(of: "election" | "leader"): Promise<void> {
    const { jvm } = this.#host;
    if (of === "election") jvm.reports.took.clear();
    await jvm.tell(
      `timeout ${of}`,
      ...(of === "leader" ? [`tick ${limits.initLimit + limits.syncLimit + 1}`] : []),
    );
    if (of === "leader") this.#endLeading();
  }

  #endLeading(): void {
    const { reports } = this.#host.jvm;
    reports.waits.clear();
    reports.isAtTick = false;
  }

  async silence(ends: Ends, limit: "initLimit" | "syncLimit"): Promise<void> {
    await this.#host.jvm.tell(`silence ${ends.learner} ${limits[limit] * limits.tickTime}`);
    // Every packet begins with this byte. It ends the read that has the old timeout.
    this.#wireOf(ends)!.socket.write(Buffer.of(0));
  }

  /** True if the leader is ready for the next half tick, and false if it looks for a leader. */
  async #halfTick(skipped: number): Promise<boolean> {
    const { jvm } = this.#host;
    jvm.reports.isAtTick = false;
    await jvm.tell(`tick ${skipped}`);
    await jvm.until({ kind: "tick-end" }, () => jvm.reports.isAtTick || jvm.reports.election !== "busy");
    return jvm.reports.isAtTick;
  }

  async tick(isLate: boolean): Promise<void> {
    if (!(await this.#halfTick(isLate ? limits.syncLimit - 1 : 0)))
      throw new Deviation(
        "hangs-up",
        { kind: "term-end" },
        { kind: "packet", packet: { type: "PING", zxid: -1 } },
      );
  }

  async tickOut(): Promise<void> {
    for (let count = 0; await this.#halfTick(0); count++)
      if (count > halfTicksMax) throw unanswered({ kind: "term-end" });
    this.#endLeading();
  }

  expire(session: number): Promise<void> {
    return this.#host.jvm.tell(`expire ${this.contents.sessionId(session)}`);
  }

  purge(): Promise<void> {
    return this.#host.jvm.tell("purge");
  }

  /** The reports come after the files, so that no file is newer than what we know of its syncs. */
  async image(): Promise<FileMap> {
    const { machine, folder, jvm } = this.#host;
    const files = await machine.read(folder!);
    if (jvm.end === undefined) await jvm.tell("nothing");
    return files;
  }

  async files(): Promise<Files> {
    const files = await this.image();
    const { jvm } = this.#host;
    if (!jvm.survivesFault) jvm.requireNoFault();
    return this.disk.read(files, jvm.synced);
  }

  arm(fault: DiskStepFault, step: number): Promise<void> {
    const { jvm } = this.#host;
    jvm.survivesFault = fault === "disk error";
    return jvm.tell(`arm ${jvm.survivesFault ? "error" : "crash"} ${step}`);
  }

  async disarm(): Promise<void> {
    await this.#host.jvm.tell("unset fault");
    this.#host.jvm.requireNoFault();
  }

  writes(): void {}

  settle(): void {
    this.#host.jvm.requireNoFault();
    this.#clients.requireSilence();
  }

  async restart(fault: Exclude<DiskStepFault, "disk error">): Promise<void> {
    const host = this.#host;
    const old = host.folder;
    this.#votes.wires.clear();
    this.#links.clear();
    if (old === undefined)
      return host.start((folder) => firstFiles(folder, this.#addresses, host), new Map());
    this.#record({ is: "restart", fault });
    const written = await this.image();
    const { synced } = host.jvm;
    const files = new Map(fault === "crash" ? written : afterPowerCut(written, synced));
    const settings = files.get("zoo.cfg")!.toString();
    await host.start(
      (folder) => files.set("zoo.cfg", Buffer.from(settings.replaceAll(old, folder))),
      fault === "crash" ? synced : new Map(),
    );
  }
}
