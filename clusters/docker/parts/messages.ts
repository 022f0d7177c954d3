import type { Link } from "../../../model/fault.ts";
import { type MessageEvent, OperationError } from "../../../model/index.ts";
import { bundleProgram } from "../../bundle-program.ts";
import { Interposer, relayPath } from "../../interposer/interposer.ts";
import type { MessageRule } from "../../interposer/rules.ts";
import { attachTo } from "../engine/shell.ts";
import type { DockerPart, EnsembleCore, ServerAdditions } from "./part.ts";

/** The proxy between the servers. It exists only if their messages are recorded, watched or held. */
export class MessagesPart implements DockerPart {
  readonly #ensemble: EnsembleCore;
  #interposer: Interposer | undefined;

  constructor(ensemble: EnsembleCore) {
    this.#ensemble = ensemble;
  }

  record(path: string): void {
    this.#required().record(path);
  }

  watch(see: (event: MessageEvent) => void): void {
    this.#required().listen(see);
  }

  letPass([from, to]: Link): void {
    const ensemble = this.#ensemble;
    this.#interposer?.step(ensemble.member(from).plan.number, ensemble.member(to).plan.number);
  }

  async setRules(rules: readonly MessageRule[]): Promise<void> {
    await this.#interposer?.setRules(rules);
  }

  #required(): Interposer {
    if (this.#interposer === undefined && this.#ensemble.state !== "made")
      throw new OperationError("state", "the cluster was started", "watch its messages before");
    return (this.#interposer ??= new Interposer());
  }

  async create(): Promise<void> {
    if (this.#ensemble.preparations.has("messages")) this.#interposer ??= new Interposer();
  }

  async additionsTo(): Promise<ServerAdditions> {
    if (this.#interposer === undefined) return {};
    const sideFiles = { [relayPath.slice(1)]: await bundleProgram("interposer/relay-main") };
    return { messages: true, sideFiles };
  }

  /** A connection that was made before this would bypass the proxy. */
  async start(): Promise<void> {
    const { engine, members, addresses } = this.#ensemble;
    await this.#interposer?.start(
      members.map((member) => ({
        name: member.name,
        number: member.plan.number,
        addresses: addresses.addressesOf(member.name),
        execute: (command) => attachTo(engine, member.sideContainer, command),
        redirect: () => member.redirectMessages(),
      })),
    );
  }

  close(): void {
    this.#interposer?.close();
  }
}
