import type { Event } from "../../../../model/history/index.ts";
// oxlint-disable-next-line import/default -- Vite makes the default export.
import Worker from "./history.worker.ts?worker&inline";
import type { ReadHistory } from "../../../columns/read-history.ts";
import type { ElectionOptions } from "../../../../checkers/histories/applications/index.ts";
import type { Finding } from "../../../../model/index.ts";
import type { Storyboard } from "../../../election/index.ts";
import type { TreeHistory } from "./changes.ts";
import type { CitedValues } from "./cited-values.ts";
import type { HistoryDetails } from "./history.ts";
import type { NumberedRequest, WorkerResponse, WorkerRequest, WorkerResults } from "./worker-messages.ts";

/** A history in its file, and the worker that reads it. */
export class HistoryInWorker implements HistoryDetails {
  readonly #worker = new Worker();
  /** What to do with the response to each open request, by the request's number. */
  readonly #waiting = new Map<number, (response: WorkerResponse) => void>();
  readonly #url: () => Promise<string>;
  readonly #progress: (bytes: number) => void;
  #nextNumber = 0;
  #opening: Promise<WorkerResponse> | undefined;

  /**
   * `url` is called when the file is first needed, because a report must unpack it. `progress` is called from
   * time to time with the number of bytes that were read.
   */
  constructor(url: () => Promise<string>, progress: (bytes: number) => void) {
    this.#url = url;
    this.#progress = progress;
    this.#worker.addEventListener("message", ({ data }: MessageEvent<WorkerResponse>) => {
      if ("progress" in data) this.#progress(data.progress);
      else {
        this.#waiting.get(data.number)?.(data);
        this.#waiting.delete(data.number);
      }
    });
  }

  /** Reads the file, or what is new in it. `isGrowing` says that it may end in the middle of a line. */
  async read(isGrowing: boolean): Promise<ReadHistory> {
    const response = await this.#ask({ kind: "more", isGrowing });
    return response.history;
  }

  async events(positions: readonly number[]): Promise<readonly (Event | string)[]> {
    const response = await this.#ask({ kind: "events", positions });
    return response.events;
  }

  async find(sought: string | CitedValues): Promise<readonly number[]> {
    const response = await this.#ask({ kind: "find", sought });
    return response.lines;
  }

  async tree(): Promise<Pick<TreeHistory, "changes" | "watches">> {
    const response = await this.#ask({ kind: "tree" });
    return response.tree;
  }

  async storyboard(finding: Finding, application?: ElectionOptions): Promise<Storyboard> {
    const response = await this.#ask({ kind: "storyboard", finding, application });
    return response.storyboard;
  }

  async claims(application: ElectionOptions): Promise<readonly Event[]> {
    const response = await this.#ask({ kind: "claims", application });
    return response.claims;
  }

  close(): void {
    this.#worker.terminate();
  }

  async #ask<Request extends WorkerRequest>(request: Request): Promise<WorkerResults[Request["kind"]]> {
    await (this.#opening ??= this.#open());
    const result: unknown = await this.#send(request);
    return result as WorkerResults[Request["kind"]];
  }

  async #open(): Promise<WorkerResponse> {
    const url = await this.#url();
    // In a page opened from disk, a worker may not read the page's own blobs by their addresses.
    return this.#send({
      kind: "open",
      source: url.startsWith("blob:") ? await (await fetch(url)).blob() : url,
    });
  }

  #send(request: WorkerRequest): Promise<WorkerResponse> {
    const number = this.#nextNumber++;
    return new Promise((resolve, reject) => {
      this.#waiting.set(number, (response) =>
        "failure" in response ? reject(new Error(response.failure)) : resolve(response),
      );
      this.#worker.postMessage({ ...request, number } satisfies NumberedRequest);
    });
  }
}
