import type { ModelResponse, ModelRequest, Calls } from "./model-worker.ts";
// oxlint-disable-next-line import/default -- Vite makes this module.
import ModelWorker from "./model-worker.ts?worker&inline";

/** Asks a model in a worker. Rejects with a readable message. */
export type AskModel = <Call extends keyof Calls>(
  call: Call,
  ...args: Parameters<Calls[Call]>
) => Promise<Awaited<ReturnType<Calls[Call]>>>;

/** A worker that starts with the first question. After `cancel`, no open question gets an answer. */
export function modelThread(): { readonly ask: AskModel; cancel(this: void): void } {
  let worker: Worker | undefined;
  let count = 0;
  const waiting = new Map<number, { resolve(response: never): void; reject(error: Error): void }>();
  const cancel = (): void => {
    worker?.terminate();
    worker = undefined;
    waiting.clear();
  };
  const start = (): Worker => {
    const started = new ModelWorker();
    started.addEventListener("message", ({ data }: MessageEvent<ModelResponse>) => {
      const asker = waiting.get(data.id);
      waiting.delete(data.id);
      if ("problem" in data) asker?.reject(new Error(data.problem));
      else asker?.resolve(data.response as never);
    });
    started.addEventListener("error", ({ message }) => {
      for (const { reject } of waiting.values())
        reject(new Error(`The model's thread has failed: ${message}`));
      cancel();
    });
    return started;
  };
  const ask: AskModel = (call, ...args) =>
    new Promise((resolve, reject) => {
      const id = count++;
      waiting.set(id, { resolve, reject });
      (worker ??= start()).postMessage({ id, call, args } satisfies ModelRequest);
    });
  return { ask, cancel };
}

/** For questions that take only a moment. */
export const askModel: AskModel = modelThread().ask;
