import { once } from "node:events";
import { type AddressInfo, type Socket, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { askAdminServer } from "./admin-server.ts";

async function replyOf(respond: (socket: Socket) => void, timeoutMs = 60_000): Promise<string> {
  const listener = createServer((socket) => socket.on("error", () => {}).once("data", () => respond(socket)));
  onTestFinished(() => void listener.close());
  await once(listener.listen(0, "127.0.0.1"), "listening");
  const { port } = listener.address() as AddressInfo;
  const reply = await askAdminServer("/commands", "srvr", { host: "127.0.0.1", port, timeoutMs });
  return reply.answered ? reply.text : `failed: ${reply.reason}`;
}

const ok = "HTTP/1.1 200 OK\r\n";

test.each([
  ["a body in chunks", `${ok}Transfer-Encoding: chunked\r\n\r\n1\r\n{\r\n1\r\n}\r\n0\r\n\r\n`, /^\{\}$/],
  ["another status", "HTTP/1.1 404 Not Found\r\n\r\n{}", /^failed: HTTP.1.1 404 Not Found$/],
  ["a body that is cut off", `${ok}Content-Length: 9\r\n\r\n{`, /^failed/],
  ["another protocol", "Mode: leader\n", /^failed/],
  ["nothing", "", /^failed/],
  ["too long a body", `${ok}\r\n${"x".repeat(2 ** 20 + 1)}`, /^failed: .* longer than 1048576 bytes$/],
])("a server responds with %s", async (_, response, expected) => {
  expect(await replyOf((socket) => socket.end(response))).toMatch(expected);
});

test.each(["", `${ok}\r\n{`, `${ok}Content-Length: 9\r\n\r\n{`])(
  "the time limit ends a server's silence after %j",
  async (beginning) => {
    expect(await replyOf((socket) => socket.write(beginning), 50)).toBe(
      "failed: no full response to srvr within 50 ms",
    );
  },
);
