import { ConnectionDecoder, type Endpoint, Recording, newDataDisguise } from "../../../clusters/index.ts";
import { type ServerName, messageOf, type RecordingGap, applicationProcess } from "../../../model/index.ts";
import type { RunContext } from "../../clients/run-context.ts";
import { ClientNetwork, type ConnectionRecorder } from "./client-network.ts";

export interface RelayOptions {
  /** Where it listens for each server. By default, on free ports of the loopback. */
  readonly listen?: readonly Endpoint[] | undefined;
  /** True if the ensemble is the user's, whose data must not get into the history. */
  readonly isOnOwnEnsemble: boolean;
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
  readonly #options: RelayOptions;
  readonly #recording: Recording;
  #network: ClientNetwork | undefined;
  #connections = 0;
  #hasResponses = false;
  /** When and why the recording has stopped. */
  #failure: string | undefined;

  constructor(context: RelayContext, options: RelayOptions) {
    this.#context = context;
    this.#options = options;
    context.onWriteError = (error) => this.stopRecording(messageOf(error));
    this.#recording = new Recording({
      record: (event) => {
        this.#hasResponses ||= event.zxid !== undefined;
        this.record(event);
      },
      disguise: options.isOnOwnEnsemble ? newDataDisguise() : undefined,
      // The application is the run's only worker. The numbers in between belong to the setup.
      processes: { first: 0, step: 2 },
    });
  }

  /** Throws OperationError if it cannot listen. */
  async open(servers: ReadonlyMap<ServerName, Endpoint>): Promise<void> {
    const options = { listen: this.#options.listen, isTransparent: true };
    this.#network = await ClientNetwork.open(servers, (server) => this.#recorderFor(server), options);
  }

  /** What clients connect to: "127.0.0.1:40001,127.0.0.1:40002". */
  get addresses(): string {
    return this.#network?.addresses ?? "";
  }

  get ports(): readonly number[] {
    return this.#network?.ports ?? [];
  }

  /** True once a client has got a response, or once we can no longer tell. */
  get hasResponses(): boolean {
    return this.#hasResponses || this.#failure !== undefined;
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
    const network = this.#network;
    if (network === undefined) return;
    this.#network = undefined;
    await network.close();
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

  #recorderFor(server: ServerName): ConnectionRecorder {
    const client = `connection ${++this.#connections}`;
    const decoder = new ConnectionDecoder(this.#recording, client, server).expectHandshake();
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
