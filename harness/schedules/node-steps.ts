import type { ClientFault, InjectIntoClients } from "./client-faults.ts";

export const nodeActs = ["freeze", "cut", "kill", "expire", "lose-reply", "resume"] as const;

/** A step for a node of an application, such as "freeze node n1" or "resume node leader". */
export interface NodeStep {
  readonly do: "node";
  readonly act: (typeof nodeActs)[number];
  /** Its name, or "leader". */
  readonly node: string;
}

const faultOfAct: { readonly [act in Exclude<NodeStep["act"], "resume">]: ClientFault } = {
  freeze: "freeze-client",
  cut: "cut-client",
  kill: "kill-client",
  expire: "expire-client",
  "lose-reply": "lose-reply",
};

/** What a schedule can do with nodes. */
export interface NodeControl {
  readonly inject?: InjectIntoClients | undefined;
  /** Present for an application: waits until it is ready for a fault with this target. */
  readonly awaitHealth?: ((target: unknown) => Promise<void>) | undefined;
}

/** How the faults of steps get into the history. */
export interface NodeStepRecorder {
  begun(id: number, node: string | undefined): void;
  ended(id: number, hasBegun: boolean): void;
}

interface ActiveStep {
  /** As the step has it, and the node that it has hit. */
  readonly names: string[];
  isOver: boolean;
  ended?: Promise<void>;
}

/** Takes the steps for nodes. A fault lasts until `resume`, `heal`, or the end of the faults. */
export class NodeSteps {
  readonly #control: NodeControl;
  readonly #recorder: NodeStepRecorder;
  readonly #isTimeUp: () => boolean;
  readonly #active: ActiveStep[] = [];

  constructor(control: NodeControl, recorder: NodeStepRecorder, isTimeUp: () => boolean) {
    this.#control = control;
    this.#recorder = recorder;
    this.#isTimeUp = isTimeUp;
  }

  async take(id: number, { act, node }: NodeStep): Promise<void> {
    if (act === "resume") return this.#end(this.#active.filter(({ names }) => names.includes(node)));
    await this.#control.awaitHealth?.(node);
    const active: ActiveStep = { names: [node], isOver: false };
    this.#active.push(active);
    const isOver = (): boolean => active.isOver || this.#isTimeUp();
    const fault = { family: faultOfAct[act], holdMs: Infinity, plan: { target: node }, isOver };
    await new Promise<void>((resolve, reject) => {
      const injecting = this.#control.inject!(fault, (name) => {
        active.names.push(name ?? node);
        this.#recorder.begun(id, name);
        resolve();
      });
      active.ended = injecting.then(() => this.#recorder.ended(id, active.names.length > 1));
      active.ended.then(resolve, reject);
      // Later steps may cause the request whose reply is lost.
      if (act === "lose-reply") resolve();
    });
  }

  heal(): Promise<void> {
    return this.#end(this.#active);
  }

  /** Resolves when no fault is left. */
  async ended(): Promise<void> {
    for (const { ended } of this.#active) await ended;
  }

  async #end(steps: readonly ActiveStep[]): Promise<void> {
    for (const step of steps) step.isOver = true;
    for (const { ended } of steps) await ended;
  }
}
