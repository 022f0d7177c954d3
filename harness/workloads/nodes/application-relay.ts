import { ConnectionDecoder, type Endpoint, Recording, newDataDisguise } from "../../../clusters/index.ts";
import {
  type EventDraft,
  type ServerName,
  messageOf,
  type RecordingGap,
  applicationProcess,
} from "../../../model/index.ts";
import type { RunContext } from "../../clients/run-context.ts";
import { isLoopback } from "../../io/terminal/ports.ts";
import { ClientNetwork, type ConnectionRecorder } from "./client-network.ts";

export interface RelayOptions {
  /** Where it listens for each server. By default, on free ports of the loopback. */
  readonly listen?: readonly Endpoint[] | undefined;
  /** True if the ensemble is the user's, whose data must not get into the history. */
  readonly isOnOwnEnsemble: boolean;
  /** True if a fault may hit a single packet. */
  readonly splitsPackets?: boolean;
  /** Tells the user something at once. */
  readonly note: (line: string) => void;
}

type Draft = Parameters<RunContext["record"]>[0];

/** What a relay needs of a run. */
export type RelayContext = Pick<RunContext, "record" | "now"> & Partial<Pick<RunContext, "onWriteError">>;

/**
 * Forwards an application's connections unchanged, and records them. The application comes first: if the
 * recording fails, it stops, and the bytes keep passing. So the history is always a prefix of the traffic.
 */
export class ApplicationRelay {
  readonly #context: RelayContext;
  readonly #options: RelayOptions & { readonly nodes: number };
  readonly #servers: ReadonlyMap<ServerName, Endpoint>;
  readonly #disguise: Recording["options"]["disguise"];
  readonly #networks: ClientNetwork[] = [];
  #connections = 0;
  /** When and why the recording has stopped. */
  #failure: string | undefined;

  constructor(
    context: RelayContext,
    servers: ReadonlyMap<ServerName, Endpoint>,
    options: RelayOptions & { readonly nodes: number },
  ) {
    this.#context = context;
    this.#servers = servers;
    this.#options = options;
    this.#disguise = options.isOnOwnEnsemble ? newDataDisguise() : undefined;
    context.onWriteError = (error) => this.stopRecording(messageOf(error));
  }

  /** Opens the ports of the node with this number. Throws OperationError if it cannot listen. */
  async open(node: number, onEvent?: (event: EventDraft) => void): Promise<ClientNetwork> {
    const { listen, splitsPackets, nodes, note } = this.#options;
    const recording = new Recording({
      record: (event) => {
        onEvent?.(event);
        this.record(event);
      },
      disguise: this.#disguise,
      // The same process numbers as for our own workers (`RunContext.successor`).
      processes: { first: node, step: nodes + 1 },
    });
    const options = { listen, isTransparent: splitsPackets !== true, note };
    const record = (server: ServerName): ConnectionRecorder => this.#recorderFor(server, recording);
    const network = await ClientNetwork.open(this.#servers, record, options);
    this.#networks.push(network);
    if (listen !== undefined)
      note(`the relay listens on ${network.addresses}; connect your application there, without TLS`);
    if (listen?.every(({ host }) => isLoopback(host)) === false)
      note("warning: anyone who connects to these ports acts with your address and your TLS keys");
    return network;
  }

  /** Opens ports that record nothing. Throws like `open`. */
  openUnrecorded(): Promise<ClientNetwork> {
    return ClientNetwork.open(this.#servers, undefined, { isTransparent: true, note: this.#options.note });
  }

  get hasStoppedRecording(): boolean {
    return this.#failure !== undefined;
  }

  /** Appends an event to the history, unless the recording has stopped. Never throws. */
  record(event: Draft): void {
    this.#attempt(() => this.#context.record(event));
  }

  /** Only the first call counts. */
  stopRecording(reason: string): void {
    if (this.#failure !== undefined) return;
    this.#failure = `from ${(this.#context.now() / 1e9).toFixed(1)} s on: ${reason}`;
    this.#options.note(`the relay keeps forwarding, but records nothing ${this.#failure}`);
  }

  /**
   * Ends all connections. Idempotent. Throws OperationError if the history is incomplete and cannot even say
   * so, because such a run must not hold.
   */
  async close(): Promise<void> {
    const networks = this.#networks.splice(0);
    if (networks.length === 0) return;
    await Promise.all(networks.map((network) => network.close()));
    if (this.#failure !== undefined) this.#context.record(gapEvent("unrecorded", this.#failure));
  }

  #attempt(step: () => void): void {
    if (this.#failure !== undefined) return;
    try {
      step();
    } catch (error) {
      this.stopRecording(messageOf(error));
    }
  }

  #recorderFor(server: ServerName, recording: Recording): ConnectionRecorder {
    const client = `connection ${++this.#connections}`;
    const decoder = new ConnectionDecoder(recording, client, server).expectHandshake();
    let firstBytes = "";
    let isAnswered = false;
    return {
      fromClient: (bytes) => {
        firstBytes += bytes.toString("latin1", 0, wordBytes - firstBytes.length);
        this.#attempt(() => decoder.fromClient(bytes));
      },
      fromServer: (bytes) => {
        isAnswered = true;
        this.#attempt(() => decoder.fromServer(bytes));
      },
      end: (reason) => {
        this.#attempt(() => decoder.end(reason));
        // Health checks and port scanners do nothing to znodes.
        const isClient = isAnswered && !/^[a-z]{4}$/.test(firstBytes);
        const isDecoded = decoder.hasHandshake && decoder.hasReplies && !decoder.hasMalformed;
        if (isClient && !isDecoded) this.record(gapEvent("undecoded", `${client} to ${server}`));
      },
    };
  }
}

/** The length of a four-letter word, such as `ruok`. */
const wordBytes = 4;

function gapEvent(f: RecordingGap, value: string): Draft {
  return { process: applicationProcess, type: "info", f, value };
}
