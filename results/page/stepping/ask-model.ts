import type { ModelResponse, ModelRequest, Calls } from "./model-worker.ts";
// oxlint-disable-next-line import/default -- Vite makes this module.
import ModelWorker from "./model-worker.ts?worker&inline";

let worker: Worker | undefined;
let count = 0;
const waiting = new Map<number, { resolve(response: never): void; reject(error: Error): void }>();

/** Asks a model in the worker, which starts with the first question. Rejects with a readable message. */
export function askModel<Call extends keyof Calls>(
  call: Call,
  ...args: Parameters<Calls[Call]>
): Promise<ReturnType<Calls[Call]>> {
  const used = (worker ??= start());
  const id = count++;
  return new Promise((resolve, reject) => {
    waiting.set(id, { resolve, reject });
    used.postMessage({ id, call, args } satisfies ModelRequest);
  });
}

function start(): Worker {
  const started = new ModelWorker();
  started.addEventListener("message", ({ data }: MessageEvent<ModelResponse>) => {
    const asker = waiting.get(data.id);
    waiting.delete(data.id);
    if ("problem" in data) asker?.reject(new Error(data.problem));
    else asker?.resolve(data.response as never);
  });
  started.addEventListener("error", ({ message }) => {
    for (const { reject } of waiting.values()) reject(new Error(`The model's thread has failed: ${message}`));
    waiting.clear();
    worker = undefined;
  });
  return started;
}
