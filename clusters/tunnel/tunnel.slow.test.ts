import * as fc from "fast-check";
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, type Socket, connect, createServer } from "node:net";
import { PassThrough } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import type { Endpoint } from "../cluster-parts.ts";
import { Multiplexer, loopback } from "./multiplexer.ts";
import { Tunnel } from "./tunnel.ts";

/** A tunnel whose far end is a process of this machine. `prelude` is JavaScript that runs there first. */
async function openTunnel(prelude = ""): Promise<{ tunnel: Tunnel; far: ChildProcessWithoutNullStreams }> {
  let far!: ChildProcessWithoutNullStreams;
  const tunnel = await Tunnel.open(async ([, ...words]) => {
    far = spawn(process.execPath, ["--import", `data:text/javascript,${prelude}`, ...words]);
    return { stream: far.stdin, output: far.stdout };
  });
  onTestFinished(() => tunnel.close());
  return { tunnel, far };
}

async function serve(handle: (socket: Socket) => void): Promise<Endpoint> {
  const server = createServer({ allowHalfOpen: true }, (socket) => handle(socket.on("error", () => {})));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return { host: loopback, port: (server.address() as AddressInfo).port };
}

const echo = (socket: Socket): void => void socket.pipe(socket);

test("concurrent connections each get their own bytes back, also after they have closed their half", async () => {
  const { tunnel } = await openTunnel();
  const { port } = await tunnel.forward(await serve(echo));
  const sizes = fc.array(fc.oneof(fc.nat(100), fc.nat(1_200_000)), { maxLength: 6 });
  const property = fc.property(sizes, async (lengths) => {
    const sent = lengths.map((length, at) => Buffer.alloc(length, `${at} of ${length};`));
    const back = await Promise.all(sent.map((bytes) => buffer(connect(port, "127.0.0.1").end(bytes))));
    return back.every((bytes, at) => bytes.equals(sent[at]!));
  });
  await fc.assert(property, { numRuns: 8 });
});

test("a closed port refuses; a server that hangs up has accepted, and its last bytes arrive", async () => {
  const { tunnel } = await openTunnel();
  await expect(once(tunnel.dial({ host: loopback, port: 1 }), "connect")).rejects.toThrow("refused");
  const channel = tunnel.dial(await serve((socket) => socket.end("bye", () => socket.destroy())));
  await once(channel, "connect");
  expect(await text(channel)).toBe("bye");
});

test("what a client writes just before it hangs up reaches the server", async () => {
  const { tunnel } = await openTunnel();
  let received: string | undefined;
  const channel = tunnel.dial(await serve((socket) => void text(socket).then((all) => (received = all))));
  await once(channel, "connect");
  channel.write("last");
  channel.destroy();
  await expect.poll(() => received).toBe("last");
});

test("a connection that nobody reads holds up only itself, and takes little memory", async () => {
  const { tunnel } = await openTunnel();
  const flood = Buffer.alloc(5_000_000);
  const stalled = tunnel.dial(await serve((socket) => socket.end(flood)));
  expect((await buffer(tunnel.dial(await serve(echo)).end(flood))).length).toBe(flood.length);
  expect(stalled.readableLength).toBeLessThan(1_000_000);
  expect((await buffer(stalled)).length).toBe(flood.length);
});

test("when the far end dies, connections end and new ones are refused", async () => {
  const { tunnel, far } = await openTunnel();
  const port = await serve(echo);
  const channel = tunnel.dial(port).resume();
  await once(channel, "connect");
  far.kill("SIGKILL");
  await once(channel, "close");
  expect(tunnel.isOpen).toBe(false);
  await expect(once(tunnel.dial(port), "connect")).rejects.toThrow("refused");
});

test("a far end that prints anything else does not open", async () => {
  await expect(openTunnel(`console.log("exec failed: no such file")`)).rejects.toMatchObject({
    code: "tunnel",
  });
});

test("the far end reaches only the ports that it was offered", async () => {
  const [offered, other] = [await serve(echo), await serve(echo)];
  const [stream, output] = [new PassThrough(), new PassThrough()];
  const far = new Multiplexer("far", stream, output, (clock) =>
    clock.on("data", () => clock.write("{}")).confirm(),
  );
  const tunnel = await Tunnel.open(async () => ({ stream, output }), [offered.port]);
  onTestFinished(() => tunnel.close());
  expect(await text(far.dial(offered).end("hello"))).toBe("hello");
  await expect(once(far.dial(other), "connect")).rejects.toThrow("refused");
});

test("measures how far the clocks of another machine are ahead", async () => {
  expect((await openTunnel()).tunnel.clocksAhead.monotonicMs).toBe(0);
  const { tunnel } = await openTunnel(`const { bigint } = process.hrtime, { timeOrigin } = performance;
    process.hrtime.bigint = () => bigint() + 3600n * 10n ** 9n;
    Object.defineProperty(performance, "timeOrigin", { value: timeOrigin - 7200e3 });`);
  const { wallMs, monotonicMs } = tunnel.clocksAhead;
  expect([wallMs, monotonicMs].map((ms) => Math.round(ms / 60_000))).toEqual([-120, 60]);
});
