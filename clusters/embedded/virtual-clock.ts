import type { Clock } from "../cluster.ts";
import { EventQueue, type Host, type Task } from "./event-queue.ts";

/** Timers, signals and I/O get a turn of the event loop after this much real time. */
const turnMs = 20;
/** The number of events between two checks of the real time. */
const eventsPerTimeCheck = 512;

/** In real time, events may happen this much early, because timers are not more precise. */
const earlinessNsMax = 1e6;
/** In real time, the longest sleep until the clock checks again. */
const sleepMsMax = 100;
/** A longer gap than this means that the whole process was stalled. */
const stallMsMax = 3 * sleepMsMax;

/** Real time for a clock that follows it, without the stalls of this process. */
class RealTime {
  /** The value of `performance.now()` at which the clock showed 0. A stall moves it forward. */
  #zeroMs: number;
  #lastReadMs = performance.now();
  #timer: NodeJS.Timeout | undefined;

  /** It continues from the virtual time `startNs`. */
  constructor(startNs: number) {
    this.#zeroMs = this.#lastReadMs - startNs / 1e6;
  }

  /** The time in ns. Whatever exceeds `stallMsMax` since the last reading is left out. */
  read(): number {
    const nowMs = performance.now();
    this.#zeroMs += Math.max(0, nowMs - this.#lastReadMs - stallMsMax);
    this.#lastReadMs = nowMs;
    return Math.floor((nowMs - this.#zeroMs) * 1e6);
  }

  /**
   * Drops the time by which an event is overdue, beyond `sleepMsMax`. A clock that raced to catch up would
   * end sessions before their clients could send a ping.
   */
  forgetBacklog(dueNs: number): void {
    this.#zeroMs += Math.max(0, (this.read() - dueNs) / 1e6 - sleepMsMax);
  }

  /** Calls `wake` at `timeNs`, or after `sleepMsMax` if that is sooner. It replaces the previous timer. */
  setTimer(timeNs: number, wake: () => void): void {
    const leftMs = (timeNs - this.read()) / 1e6;
    this.clearTimer();
    this.#timer = setTimeout(wake, Math.min(sleepMsMax, Math.max(0, leftMs)));
  }

  clearTimer(): void {
    clearTimeout(this.#timer);
  }
}

/** What makes the clock advance: user code that waits for it, or the passing of real time. */
type Mode = { readonly name: "virtual" } | { readonly name: "real"; readonly time: RealTime };

/**
 * Virtual time: a deterministic simulation of discrete events, whose users are ordinary async functions.
 *
 * Time stands still while user code runs. User code waits by awaiting a promise of this clock: `sleep`, or
 * any made by `waitFor`. While any code waits, the clock runs events one by one. After an event that settled
 * a promise, all microtasks run before the next event. So everything that user code does in response happens
 * at that same virtual time, in a fixed order.
 *
 * A seed reproduces a run only if user code follows two rules. It must not await anything that real time
 * decides (files, sockets, timers) while others wait for the clock. And it must not draw from an unseeded
 * source.
 */
export class VirtualClock implements Clock {
  readonly #events = new EventQueue();
  #now = 0;
  /** The number of promises that are not settled. */
  #pendingPromises = 0;
  /** True if a promise was settled since user code last ran. */
  #hasWokenUserCode = false;
  /** True while `#pump` runs, or is scheduled to. */
  #isPumping = false;
  /** When the event loop last had a turn, in real time. */
  #lastTurnMs = 0;
  #mode: Mode = { name: "virtual" };
  /** Called after each event, for tests that compare states. */
  afterEvent: (() => void) | undefined;

  now(): number {
    if (this.#mode.name === "real" && !this.#isPumping) this.#catchUp(this.#mode.time);
    return this.#now;
  }

  sleep(ms: number): Promise<void> {
    return this.waitFor((settle) => {
      this.schedule(Math.max(0, Math.round(ms * 1e6)), { fire: settle });
    });
  }

  /** Runs the task after `delay` ns of virtual time. If it has a host, that must be alive and not paused. */
  schedule(delay: number, task: Task, host?: Host): void {
    this.scheduleAt(this.now() + delay, task, host);
  }

  /**
   * Like `schedule`, at a time that has not passed. Times are whole nanoseconds, so fractions are rounded up.
   */
  scheduleAt(time: number, task: Task, host?: Host): void {
    this.#events.push(Math.ceil(time), host, task);
    if (this.#mode.name === "real") this.#wake();
  }

  /**
   * Ends virtual time: from now on, time passes in real time, whether or not any code is waiting. This is for
   * ensembles with clients in other programs. If the process stalls because the machine is busy, this clock
   * stalls too. Otherwise the sessions of healthy clients would expire.
   */
  followRealTime(): void {
    this.#mode = { name: "real", time: new RealTime(this.#now) };
    this.#wake();
  }

  /** Stops a clock that follows real time. */
  stopFollowing(): void {
    if (this.#mode.name === "real") this.#mode.time.clearTimer();
    this.#mode = { name: "virtual" };
  }

  /** A promise that user code waits for. The clock runs until it is settled. */
  waitFor<T>(start: (settle: (value: T) => void) => void): Promise<T> {
    this.#pendingPromises++;
    const promise = new Promise<T>((resolve) => {
      let settled = false;
      start((value) => {
        if (settled) return;
        settled = true;
        this.#pendingPromises--;
        this.#hasWokenUserCode = true;
        resolve(value);
      });
    });
    this.#wake();
    return promise;
  }

  /** Call this before user code runs: everything that it triggers happens before the next event. */
  yieldToUserCode(): void {
    this.#hasWokenUserCode = true;
  }

  /**
   * Resumes a paused host. Events that came due during the pause run now, in order. A throttled host handles
   * them at its own speed.
   */
  resume(host: Host): void {
    host.paused = false;
    this.#release(host);
  }

  /** From now on, the host takes this long for each event; 0 ends the throttling. */
  throttle(host: Host, eventNs: number): void {
    host.eventNs = eventNs;
    if (!host.paused) this.#release(host);
  }

  #release(host: Host): void {
    if (isThrottled(host)) return this.#drainThrottled(host);
    for (const task of host.backlog.splice(0)) this.schedule(0, task, host);
  }

  /** A throttled host handles the waiting events one after the other. */
  #drainThrottled(host: Host): void {
    if (host.backlog.length === 0) return;
    const { incarnation } = host;
    const next = (): void => {
      // A crash, a pause or the end of the throttling has already handled the rest.
      if (host.incarnation !== incarnation || host.paused || !isThrottled(host)) return;
      if (this.#now < host.freeNs) return this.scheduleAt(host.freeNs, { fire: next });
      const task = host.backlog.shift();
      if (task === undefined) return;
      host.freeNs = this.#now + host.eventNs;
      if (host.backlog.length > 0) this.scheduleAt(host.freeNs, { fire: next });
      task.fire();
    };
    this.scheduleAt(Math.max(this.#now, host.freeNs), { fire: next });
  }

  /** Starts the *pump*, which is the loop that runs events, unless it is running or scheduled. */
  #wake(): void {
    if (this.#isPumping) return;
    this.#isPumping = true;
    this.#lastTurnMs = performance.now();
    queueMicrotask(this.#afterMicrotasks);
  }

  /**
   * Runs as a microtask, and starts the pump after all other microtasks: Node calls nextTick callbacks only
   * when the queue of microtasks is empty. That is faster than setImmediate.
   */
  readonly #afterMicrotasks = (): void => {
    process.nextTick(this.#pump);
  };

  /** Runs events until user code or the event loop needs a turn, and then schedules itself again. */
  readonly #pump = (): void => {
    for (let events = 1; this.#hasWork(); events++) {
      this.#hasWokenUserCode = false;
      this.#step();
      const checksTime = this.#hasWokenUserCode || events % eventsPerTimeCheck === 0;
      if (checksTime && performance.now() - this.#lastTurnMs >= turnMs) return this.#yieldToEventLoop();
      if (this.#hasWokenUserCode) return queueMicrotask(this.#afterMicrotasks);
    }
    this.#isPumping = false;
    if (this.#mode.name === "real") this.#mode.time.setTimer(this.#events.nextTime, () => this.#wake());
  };

  #hasWork(): boolean {
    // Servers always have timers pending. So virtual time runs only while user code waits, or it would never
    // stop.
    if (this.#mode.name === "virtual") return this.#pendingPromises > 0;
    this.#mode.time.forgetBacklog(this.#events.nextTime);
    return this.#events.nextTime <= this.#mode.time.read() + earlinessNsMax;
  }

  /** External input has reached the simulation, so its clock advances to the present. */
  #catchUp(realTime: RealTime): void {
    // It must not pass the next event, because time would then go backwards when that one runs.
    this.#now = Math.max(this.#now, Math.min(realTime.read(), this.#events.nextTime));
  }

  #yieldToEventLoop(): void {
    setImmediate(() => {
      this.#lastTurnMs = performance.now();
      this.#pump();
    });
  }

  #step(): void {
    const event = this.#events.pop();
    if (event === undefined) throw new Error("the simulation has no events left, but code is waiting");
    const { host, task, time, incarnation } = event;
    // The queue reuses the event's object, so its fields had to be read first.
    this.#events.release(event);
    this.#now = time;
    if (host !== undefined) {
      const hasCrashedSince = host.incarnation !== incarnation;
      if (hasCrashedSince) return;
      if (host.paused || isThrottled(host)) return this.#hold(host, task);
    }
    task.fire();
    this.afterEvent?.();
  }

  #hold(host: Host, task: Task): void {
    // If a throttled host has older events, it is working through them already.
    const wasIdle = host.backlog.length === 0;
    host.backlog.push(task);
    if (wasIdle && !host.paused) this.#drainThrottled(host);
  }
}

function isThrottled(host: Host): boolean {
  return host.eventNs > 0;
}
