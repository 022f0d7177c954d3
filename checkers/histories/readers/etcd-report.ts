import { InputError } from "../../../model/errors.ts";
import { EventTable, parseExactJson } from "../../../model/history/index.ts";
import type { Event, Json } from "../../../model/index.ts";
import { FileClock, isTime } from "./clock.ts";
import { TopForms } from "./forms.ts";
import { type ParsedHistory, type HistoryReader, textBytesMax } from "./history-reader.ts";

/** An event before all events are known, sorted and numbered. */
type UnnumberedEvent = { -readonly [field in keyof Event]: Event[field] };

interface LocatedEvent {
  readonly event: UnnumberedEvent;
  readonly file: string;
  readonly line: number;
}

/** One object of a report. */
interface ReportedOperation {
  readonly process: number;
  readonly f: string;
  readonly argument: Json;
  readonly response: { readonly [name: string]: unknown };
  readonly callTime: number | string;
  readonly returnTime: number | string;
}

const neverReturned = 0;
const firstRevision = 1;

/**
 * Reads the operations of a report of etcd's robustness tests (`client-N/operations.json`: JSON objects, indented or one on
 * each line, with ClientId, Input, Call, Output, Return; times in ns). Several files make one history: write
 * each, then `nextFile`. Watch responses (`watch.json`) and server data are not read. Fields that are empty
 * or zero are left out of requests and responses, as most fields are.
 */
export class EtcdReportReader implements HistoryReader {
  #file: string;
  #forms: TopForms;
  readonly #clock: FileClock = new FileClock();
  /** Where the current operation begins. */
  #line = 0;
  readonly #events: LocatedEvent[] = [];
  readonly #files: Set<string> = new Set();

  constructor(file: string) {
    this.#file = file;
    this.#forms = this.#formsOfFile();
  }

  write(chunk: Uint8Array): void {
    this.#forms.write(chunk);
  }

  /** Begins another client's file of the same report. */
  nextFile(file: string): void {
    this.#endFile();
    this.#file = file;
    this.#forms = this.#formsOfFile();
  }

  end(): ParsedHistory {
    this.#endFile();
    const located = this.#events;
    if (located.length === 0)
      throw this.#inputError("there is no operation; expected etcd's report", { line: 1 });

    sortAndNumber(located, this.#clock.converter(located.length));
    const events = located.map(({ event }) => event);
    const locate: ParsedHistory["locate"] = ({ index }) => {
      const source = located[index];
      return source === undefined ? this.#file : `${source.file}:${source.line}`;
    };

    // We cannot know how many clients there were. Several files mean that a whole directory was given.
    const hasAllClients = this.#files.size > 1;
    const advice = "a report has one for each client, give its directory to check all";
    const warnings = hasAllClients ? [] : [`${this.#file}: one file of operations; ${advice}`];
    return {
      format: "etcd-report",
      table: EventTable.of(events),
      warnings,
      isExcerpt: lacksRequests(events, { hasAllClients }),
      locate,
    };
  }

  #endFile(): void {
    const open = this.#forms.end();
    if (open !== undefined) throw this.#inputError("this is not valid JSON: the file ends within it", open);
  }

  #formsOfFile(): TopForms {
    const tooLong = `an operation is longer than ${textBytesMax} bytes`;
    return new TopForms(this.#file, {
      take: (text, line) => this.#readOperation(text, line),
      refuse: (line, problem) =>
        this.#inputError(problem === "too long" ? tooLong : "this is not valid JSON", { line }),
    });
  }

  #readOperation(text: string, line: number): void {
    this.#line = line;
    const { process, f, argument, response, callTime, returnTime } = this.#parseOperation(text);

    // Without a response, the operation may still take effect. If the server refused it, nothing happened.
    // Only the refusal of a compaction says something about the store.
    const isAnswered =
      returnTime !== neverReturned && !hasText(response["Error"]) && response["Persisted"] !== true;
    if (isAnswered && hasText(response["ClientError"]) && f !== "compact") return;
    if (isAnswered && Number(returnTime) < Number(callTime)) {
      throw this.#inputError(`time goes backwards: Return ${returnTime} is before Call ${callTime}`);
    }

    this.#files.add(this.#file);
    this.#addEvent(callTime, { process, type: "invoke", f, value: argument });
    if (isAnswered) this.#addEvent(returnTime, { process, type: "ok", f, value: response as Json });
    // After a failed read, a client continues under the same number. An operation without end may return at 2^63.
    else if (Number(returnTime) > Number(callTime) && Number(returnTime) < 2 ** 62)
      this.#addEvent(returnTime, { process, type: "info", f, value: argument });
  }

  #parseOperation(text: string): ReportedOperation {
    let parsed: unknown;
    try {
      parsed = parseExactJson(text);
    } catch {
      throw this.#inputError("this is not valid JSON");
    }

    const { ClientId: process, Input, Call: callTime, Output, Return: returnTime } = fields(parsed);
    if (typeof process !== "number" || !isTime(callTime) || !isTime(returnTime)) {
      throw this.#inputError("ClientId, Call or Return is not a number");
    }

    const request = fields(Input);
    const f = request["Type"];
    if (typeof f !== "string") throw this.#inputError("Input.Type is missing");

    // A request of the type "txn" has its argument in the field "Txn".
    const argumentField = f.charAt(0).toUpperCase() + f.slice(1);
    const argument = (request[argumentField] ?? null) as Json;
    return { process, f, argument, response: fields(Output), callTime, returnTime };
  }

  #addEvent(written: number | string, { process, type, f, value }: Omit<Event, "index" | "time">): void {
    const time = this.#clock.read(written);
    const event: UnnumberedEvent = { index: 0, time, process, type, f, value: withoutZeros(value) };
    this.#events.push({ event, file: this.#file, line: this.#line });
  }

  #inputError(what: string, { line }: { readonly line: number } = { line: this.#line }): InputError {
    return new InputError(
      `${this.#file}:${line}: ${what}; expected {"ClientId", "Input", "Call", "Output", "Return"}`,
      "give operations.json of etcd's robustness tests, or the directory of the report",
    );
  }
}

/** Merges the clients' events into one history, in place, and gives each its `time` and `index`. */
function sortAndNumber(located: LocatedEvent[], inNanoseconds: (reading: number) => number): void {
  for (const { event } of located) event.time = inNanoseconds(event.time);
  located.sort(inOrder);
  // If the times counted from 1970, `inNanoseconds` has made them relative to the first call in the first
  // file. Another client may have begun earlier, so all times are shifted until none is negative.
  const earliest = Math.min(0, located[0]!.event.time);
  for (const [index, { event }] of located.entries()) {
    event.index = index;
    event.time -= earliest;
  }
}

function fields(value: unknown): { readonly [name: string]: unknown } {
  return typeof value === "object" && value !== null ? (value as { readonly [name: string]: unknown }) : {};
}

function hasText(value: unknown): boolean {
  return typeof value === "string" && value !== "";
}

/**
 * True if requests are missing. etcd starts at revision 1, so a response cannot show a higher revision than
 * the requests so far can produce. In a whole report, only the first response counts; after that, such a
 * revision is a defect.
 */
function lacksRequests(events: readonly Event[], { hasAllClients }: { hasAllClients: boolean }): boolean {
  let revisionMax = firstRevision;
  for (const { type, value } of events) {
    if (type === "invoke") {
      // Each request raises the revision by at most one.
      revisionMax++;
      continue;
    }

    const revision = Number(fields(value)["Revision"] ?? 0);
    if (revision > revisionMax) return true;
    if (revision > 0 && hasAllClients) return false;
  }
  return false;
}

/** By time. At the same time, invocations come first, so that the operations count as concurrent. */
function inOrder({ event: a }: LocatedEvent, { event: b }: LocatedEvent): number {
  return a.time - b.time || Number(a.type !== "invoke") - Number(b.type !== "invoke");
}

const nothing: Json = Object.freeze({});
const zeroValues: readonly Json[] = [null, 0, "", false];

/** Leaves out fields that are zero or empty: the model of etcd treats an absent field as zero or empty. */
function withoutZeros(value: Json): Json {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return (value as readonly Json[]).map(withoutZeros);

  const kept = Object.entries(value).filter(([, field]) => !zeroValues.includes(field));
  if (kept.length === 0) return nothing;
  return Object.fromEntries(kept.map(([name, field]) => [name, withoutZeros(field)]));
}
