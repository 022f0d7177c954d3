/** The action of an event. */
export interface Task {
  fire(): void;
}

/** A process. Its events wait while it is paused, and are dropped when it crashes. */
export interface Host {
  readonly name: string;
  /** Increases with each crash, so that events from before are dropped. */
  incarnation: number;
  paused: boolean;
  /** Events that came due during a pause, or that a throttled process has not handled yet, in order. */
  backlog: Task[];
  /** How long a throttled process takes for each event; 0 if it is not throttled. */
  eventNs: number;
  /** The time at which a throttled process can handle its next event. */
  freeNs: number;
}

/** An event of virtual time. Objects are reused once they have fired. */
export interface ScheduledEvent {
  /** In virtual ns. */
  time: number;
  order: number;
  task: Task;
  host: Host | undefined;
  incarnation: number;
}

/** The number of fired events that are kept for reuse. */
const freeMax = 4096;

/** A binary heap of events, ordered by time and then by when they were scheduled. */
export class EventQueue {
  readonly #heap: ScheduledEvent[] = [];
  readonly #reusableEvents: ScheduledEvent[] = [];
  #order = 0;

  get size(): number {
    return this.#heap.length;
  }

  /** The time of the earliest event; Infinity if there is none. */
  get nextTime(): number {
    return this.#heap[0]?.time ?? Infinity;
  }

  push(time: number, host: Host | undefined, task: Task): void {
    const order = this.#order++;
    const incarnation = host === undefined ? 0 : host.incarnation;
    let event = this.#reusableEvents.pop();
    if (event === undefined) event = { time, order, task, host, incarnation };
    else {
      event.time = time;
      event.order = order;
      event.task = task;
      event.host = host;
      event.incarnation = incarnation;
    }
    this.#siftUp(event);
  }

  /** The earliest event, or undefined. Pass it to `release` afterwards. */
  pop(): ScheduledEvent | undefined {
    const heap = this.#heap;
    const first = heap[0];
    const last = heap.pop();
    if (first === undefined || last === undefined) return undefined;
    if (first !== last) this.#siftDown(last);
    return first;
  }

  release(event: ScheduledEvent): void {
    if (this.#reusableEvents.length < freeMax) this.#reusableEvents.push(event);
  }

  #siftUp(event: ScheduledEvent): void {
    const heap = this.#heap;
    let at = heap.length;
    heap.push(event);
    while (at > 0) {
      const parentAt = (at - 1) >> 1;
      const parent = heap[parentAt]!;
      if (isEarlier(parent, event)) break;
      heap[at] = parent;
      at = parentAt;
    }
    heap[at] = event;
  }

  #siftDown(event: ScheduledEvent): void {
    const heap = this.#heap;
    const size = heap.length;
    let at = 0;
    for (;;) {
      let childAt = 2 * at + 1;
      if (childAt >= size) break;
      let child = heap[childAt]!;
      if (childAt + 1 < size) {
        const right = heap[childAt + 1]!;
        if (isEarlier(right, child)) {
          child = right;
          childAt++;
        }
      }
      if (isEarlier(event, child)) break;
      heap[at] = child;
      at = childAt;
    }
    heap[at] = event;
  }
}

function isEarlier(one: ScheduledEvent, other: ScheduledEvent): boolean {
  return one.time < other.time || (one.time === other.time && one.order < other.order);
}
