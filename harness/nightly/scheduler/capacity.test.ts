import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { availableParallelism } from "node:os";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { parseRunSpec } from "../../run/parse-spec.ts";
import { runJob } from "../plan/make-job.ts";
import { capacityOf } from "../../run/capacity.ts";
import { ensemblesAtOnce, requireFit } from "./capacity.ts";
import { nextJob } from "./next-job.ts";

afterEach(() => vi.unstubAllEnvs());

const gibibyte = 2 ** 30;

async function useEngineWith(NCPU: number, MemTotal: number): Promise<void> {
  const server = createServer((_, response) =>
    response.end(JSON.stringify({ ApiVersion: "1.41", NCPU, MemTotal })),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  vi.stubEnv("DOCKER_HOST", `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`);
}

const jobOf = (options: object) => runJob("register", parseRunSpec("register", { seed: 1, ...options }));
const real = jobOf({ cluster: "docker" });

test("containers have the Engine's processors and memory, and other jobs those of this machine", async () => {
  await useEngineWith(1, 2 * gibibyte);
  expect(await capacityOf({}, true)).toMatchObject({ processors: 1, engineBytes: 2 * gibibyte });
  expect(await capacityOf({}, false)).toMatchObject({
    processors: availableParallelism(),
    engineBytes: undefined,
  });
});

test("an Engine with 2 GiB gets one ensemble at a time, however many processors there are", async () => {
  await useEngineWith(12, 2 * gibibyte);
  const capacity = await capacityOf({ processors: 12, memory: 64 * gibibyte }, true);
  const embedded = jobOf({});
  expect(ensemblesAtOnce(capacity)).toBe(1);
  expect(nextJob([real, embedded], [real], capacity)).toBe(embedded);
  expect(nextJob([real, embedded], [real], { ...capacity, engineBytes: 4 * gibibyte })).toBe(real);
});

test("a job whose servers would starve is refused by name", async () => {
  await useEngineWith(2, gibibyte);
  const capacity = await capacityOf({}, true);
  const large = jobOf({ cluster: "docker", servers: 5 });
  expect(() => requireFit([real], capacity)).not.toThrow();
  expect(() => requireFit([real, large], capacity)).toThrow(large.id);
});
