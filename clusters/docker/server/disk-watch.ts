import { appendFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { PassThrough } from "node:stream";
import { attach } from "../engine/attach.ts";
import { type MemberPlan, traceContainerOf, traceOptions } from "../engine/containers.ts";
import { type Engine, engineFailure } from "../engine/engine.ts";
import { removeContainer } from "../engine/removal.ts";
import { diskCalls, type DiskEvent, DiskEventReader } from "../../interposer/disk-events.ts";
import type { ClockReading } from "../../cluster-parts.ts";
import { readClocks } from "../../tunnel/clocks.ts";

/**
 * Follows all threads (-f), and prints successful calls (-z) with time (-ttt), duration (-T), paths (-y) and
 * data in hex (-x). Java writes its log in pieces of at most 8192 bytes, unless one record is larger.
 */
const script = `exec strace -f -ttt -T -y -x -z -s 8192 -e 'trace=${diskCalls}' -e signal=none -o /dev/stdout -p 1`;

/**
 * Records what one server does to its disk, with strace in a container beside it. Each recorded line has the
 * time (on the same clock as the messages), the server, and the event. The event `watched` marks when strace
 * attaches, and `unwatched` when it ends. Nothing is known between `unwatched` and the next `watched`.
 */
export class DiskWatch {
  readonly #engine: Engine;
  readonly #plan: MemberPlan;
  readonly #recordPath: string;
  readonly #containerName: string;
  /**
   * When the monotonic clock of the Engine's host began, on its wall clock. strace prints wall-clock times,
   * and subtracting this turns them into monotonic ones.
   */
  readonly #zeroMs: number;
  readonly #clocksAhead: ClockReading;
  /** Resolves when the latest strace has ended and `unwatched` is recorded. */
  #ended: Promise<void> = Promise.resolve();

  constructor(engine: Engine, plan: MemberPlan, recordPath: string, ahead: ClockReading) {
    const { wallMs, monotonicMs } = readClocks(ahead);
    this.#zeroMs = wallMs - monotonicMs;
    this.#clocksAhead = ahead;
    this.#engine = engine;
    this.#plan = plan;
    this.#recordPath = recordPath;
    this.#containerName = traceContainerOf(plan, "disk");
  }

  /** Watches the server's current process until it exits. */
  async begin(): Promise<void> {
    await this.end();
    const reader = new DiskEventReader();
    const stdout = new PassThrough();
    const stderr = new PassThrough();
    // strace prints the system calls on its standard output, and its own messages on its standard error.
    createInterface(stdout).on("line", (line) => this.#write(reader.read(line)));
    createInterface(stderr).on("line", (line) => {
      if (line.includes("Process 1 attached")) this.#writeMark("watched");
    });
    try {
      const options = traceOptions(this.#plan, this.#containerName, script, []);
      // The output is read from the attached stream, so the Engine need not store it.
      const HostConfig = { ...options.HostConfig, LogConfig: { Type: "none", Config: {} } };
      const container = await this.#engine.createContainer({ ...options, HostConfig });
      const stream = await attach(container, { stdout: true, stderr: true });
      this.#engine.modem.demuxStream(stream, stdout, stderr);
      const closed = new Promise((resolve) => stream.on("close", resolve).on("error", resolve));
      await container.start();
      this.#ended = closed.then(() => this.#writeMark("unwatched"));
    } catch (error) {
      throw engineFailure(`watch the disk of ${this.#plan.name}`, error);
    }
  }

  async end(): Promise<void> {
    await removeContainer(this.#engine, this.#containerName);
    await this.#ended;
  }

  #writeMark(what: "watched" | "unwatched"): void {
    this.#write([{ timeMs: readClocks(this.#clocksAhead).wallMs, what }]);
  }

  #write(events: readonly DiskEvent[]): void {
    const lines = events.map(
      ({ timeMs, what }) => `${(timeMs - this.#zeroMs).toFixed(3)} ${this.#plan.name} ${what}\n`,
    );
    if (lines.length > 0) appendFileSync(this.#recordPath, lines.join(""));
  }
}
