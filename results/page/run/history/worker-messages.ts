import type { Event } from "../../../../model/history/index.ts";
import type { ElectionOptions } from "../../../../checkers/histories/applications/index.ts";
import type { Finding } from "../../../../model/index.ts";
import type { Storyboard } from "../../../election/index.ts";
import type { TreeHistory } from "./changes.ts";
import type { CitedValues } from "./cited-values.ts";
import type { ReadHistory } from "../../../columns/read-history.ts";

/** What the page asks the worker that reads the history. "open" comes first. */
export type WorkerRequest =
  | { readonly kind: "open"; readonly source: string | Blob }
  /** Reads the part that has not been read yet. */
  | { readonly kind: "more"; readonly isGrowing: boolean }
  /** Reads the lines that begin at these bytes. */
  | { readonly kind: "events"; readonly positions: readonly number[] }
  | { readonly kind: "find"; readonly sought: string | CitedValues }
  /** What clients saw of the znodes. */
  | { readonly kind: "tree" }
  | {
      readonly kind: "storyboard";
      readonly finding: Finding;
      readonly application: ElectionOptions | undefined;
    }
  | { readonly kind: "claims"; readonly application: ElectionOptions };

/** The result of each kind of request. */
export interface WorkerResults {
  readonly open: { readonly isOpen: true };
  readonly more: { readonly history: ReadHistory };
  readonly events: { readonly events: readonly (Event | string)[] };

  /** The bytes at which the lines with the text begin. */
  readonly find: { readonly lines: readonly number[] };
  readonly tree: { readonly tree: Pick<TreeHistory, "changes" | "watches"> };
  readonly storyboard: { readonly storyboard: Storyboard };
  readonly claims: { readonly claims: readonly Event[] };
}

export type WorkerResult = WorkerResults[WorkerRequest["kind"]];

/** The response to a request has the same number. */
export type NumberedRequest = WorkerRequest & { readonly number: number };

export type WorkerResponse =
  | (WorkerResult & { readonly number: number })
  | { readonly number: number; readonly failure: string }
  /** Bytes that were read so far. This answers no request. */
  | { readonly progress: number };
