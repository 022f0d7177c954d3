import { once } from "node:events";
import { connect, createServer } from "node:net";
import { Transform, pipeline } from "node:stream";
import { findEngine } from "../docker/engine/engine-address.ts";
import { makeScratch, removeScratch } from "../host-tools/scratch.ts";

/**
 * A relay to the local Engine that takes a capability out of every request. So
 * the kernel really refuses what needs it.
 */
export async function engineWithout(
  capability: "NET_ADMIN" | "SYS_ADMIN",
): Promise<{ readonly url: string; close(): void }> {
  const socketPath = new URL(findEngine().url).pathname;
  const asked = JSON.stringify(capability);
  // Every container has CHOWN anyway. The request must keep its length.
  const censor = (bytes: Buffer): Buffer =>
    Buffer.from(bytes.toString("latin1").replaceAll(asked, '"CHOWN"'.padEnd(asked.length)), "latin1");
  const relay = createServer({ allowHalfOpen: true }, (client) => {
    const censored = new Transform({ transform: (bytes, _, done) => done(null, censor(bytes)) });
    pipeline(client, censored, connect(socketPath), client, () => {});
  });
  const folder = makeScratch("engine");
  await once(relay.listen(`${folder}/socket`), "listening");
  const close = (): void => {
    relay.close();
    removeScratch(folder);
  };
  return { url: `unix://${folder}/socket`, close };
}
