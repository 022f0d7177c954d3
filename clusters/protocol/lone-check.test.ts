import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, test } from "vitest";
import { sendLoneCheck } from "./lone-check.ts";

test("sends a handshake, and then a check of the root in any version", async () => {
  // Length, xid, opcode, path and version.
  const check = ["00000011", "00000001", "0000000d", "000000012f", "ffffffff"].join("");
  let received = "";
  const server = createServer((socket) =>
    socket.on("data", (bytes: Buffer) => {
      received += bytes.toString("hex");
      if (received.endsWith(check)) socket.end();
    }),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  await sendLoneCheck({ host: "127.0.0.1", port: (server.address() as AddressInfo).port });
  server.close();
  expect(received).toMatch(new RegExp(`^0000002d.{90}${check}$`));
});
