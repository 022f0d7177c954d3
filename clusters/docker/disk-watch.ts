import { appendFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { PassThrough } from "node:stream";
import { type MemberPlan, traceContainerOf, traceOptions } from "./containers.ts";
import { type Engine, engineFailure } from "./engine.ts";
import { removeContainer } from "./removal.ts";
import { diskCalls, type DiskEvent, DiskEventReader } from "../interposer/disk-events.ts";
import type { ClockReading } from "../cluster.ts";
import { readClocks } from "../tunnel/clocks.ts";

/**
 * Follows all threads (-f), and prints successful calls (-z) with time (-ttt), duration (-T), paths (-y) and
 * data in hex (-x). Java writes its log in pieces of at most 8192 bytes, unless one record is larger.
 */
const script = `exec strace -f -ttt -T -y -x -z -s 8192 -e 'trace=${diskCalls}' -e signal=none -o /dev/stdout -p 1`;

/**
 * Records what one server does to its disk, with strace in a container beside it. Each recorded line has the
 * time (on the same clock as the messages), the server, and the event. Nothing is known between `unwatched`
 * and the next `watched`.
 */
export class DiskWatch {
  readonly #engine: Engine;
  readonly #plan: MemberPlan;
  readonly #record: string;
  readonly #container: string;
  /** When the monotonic clock of the Engine's host began, on its wall clock. */
  readonly #zeroMs: number;
  readonly #clocksAhead: ClockReading;
  #ended: Promise<void> | undefined;

  constructor(engine: Engine, plan: MemberPlan, record: string, ahead: ClockReading) {
    const { wallMs, monotonicMs } = readClocks(ahead);
    this.#zeroMs = wallMs - monotonicMs;
    this.#clocksAhead = ahead;
    this.#engine = engine;
    this.#plan = plan;
    this.#record = record;
    this.#container = traceContainerOf(plan, "disk");
  }

  /** Watches the server's current process until it exits. */
  async begin(): Promise<void> {
    await this.end();
    const reader = new DiskEventReader();
    const calls = new PassThrough();
    const notes = new PassThrough();
    const note = (what: string): void =>
      this.#write([{ timeMs: readClocks(this.#clocksAhead).wallMs, what }]);
    createInterface(calls).on("line", (line) => this.#write(reader.read(line)));
    createInterface(notes).on("line", (line) => {
      if (line.includes("Process 1 attached")) note("watched");
    });
    try {
      const options = traceOptions(this.#plan, this.#container, script, []);
      const HostConfig = { ...options.HostConfig, LogConfig: { Type: "none", Config: {} } };
      const container = await this.#engine.createContainer({ ...options, HostConfig });
      const stream = await container.attach({ stream: true, stdout: true, stderr: true });
      this.#engine.modem.demuxStream(stream, calls, notes);
      const closed = new Promise((resolve) => stream.on("close", resolve).on("error", resolve));
      await container.start();
      this.#ended = closed.then(() => note("unwatched"));
    } catch (error) {
      throw engineFailure(`watch the disk of ${this.#plan.name}`, error);
    }
  }

  async end(): Promise<void> {
    await removeContainer(this.#engine, this.#container);
    await this.#ended;
  }

  #write(events: readonly DiskEvent[]): void {
    const lines = events.map(
      ({ timeMs, what }) => `${(timeMs - this.#zeroMs).toFixed(3)} ${this.#plan.name} ${what}\n`,
    );
    if (lines.length > 0) appendFileSync(this.#record, lines.join(""));
  }
}
