// A small ZooKeeper client that reconnects. It reports "connected", "disconnected", "expired" and "watch".
// Watches end with their connection, so its user reads again after "connected".
import { connect } from "node:net";
const int = (n) => {
  const b = Buffer.alloc(4);
  b.writeInt32BE(n);
  return b;
};
const text = (s) => Buffer.concat([int(s.length), Buffer.from(s)]);
export const root = process.env.ZABCHECK_PATH;
export const sessionMs = Number(process.env.ZABCHECK_SESSION_MS);
export const has = (mistake) => process.argv.includes(mistake);
const write = has("late-output") ? (line) => setTimeout(console.log, 400, line) : console.log;
export const say = (line) => write(JSON.stringify(line));
/** Resolves when all that was said so far has been written. */
export const written = () => (has("late-output") ? new Promise((done) => setTimeout(done, 400)) : undefined);
export const lost = new Error("connection lost");

/** `silenceMs`: when it drops a silent connection. `abandonMs`: when it gives up a session that it cannot reach. */
export function open(report, { silenceMs = (2 * sessionMs) / 3, abandonMs = Infinity } = {}) {
  const servers = process.env.ZABCHECK_SERVERS.split(",");
  const fresh = Buffer.concat([Buffer.alloc(8), int(16), Buffer.alloc(16)]);
  const waiting = [];
  let [identity, zxid, xid, turn] = [fresh, Buffer.alloc(8), 0, process.pid];
  let socket, heardAt, dialedAt;
  const send = (...parts) => {
    const body = Buffer.concat(parts);
    socket.write(Buffer.concat([int(body.length), body]));
  };
  const expire = () => {
    identity = fresh;
    report("expired");
  };
  function receive(frame) {
    heardAt = performance.now();
    if (!zk.connected) {
      if (frame.readInt32BE(4) <= 0) return (expire(), socket.destroy());
      identity = frame.subarray(8, 36);
      zk.connected = true;
      return report("connected");
    }
    if (frame.readInt32BE() === -1) return report("watch", frame.toString("utf8", 28));
    if (frame.readInt32BE() === -2) return;
    if (frame.readBigInt64BE(4) > 0n) zxid = frame.subarray(4, 12);
    const code = frame.readInt32BE(12); // -101 is NoNode, and -110 is NodeExists
    if (![0, -101, -110].includes(code)) return socket.destroy();
    waiting.shift().resolve(code === 0 ? frame.subarray(16) : undefined);
  }
  function dial() {
    dialedAt = performance.now();
    if (identity !== fresh && dialedAt - heardAt > abandonMs) expire();
    const [host, port] = servers[turn++ % servers.length].split(":");
    let rest = Buffer.alloc(0);
    socket = connect({ host, port, noDelay: true }).on("error", () => {});
    socket.on("data", (bytes) => {
      rest = Buffer.concat([rest, bytes]);
      while (!socket.destroyed && rest.length >= 4 && rest.length >= 4 + rest.readInt32BE()) {
        const frame = rest.subarray(4, 4 + rest.readInt32BE());
        rest = rest.subarray(4 + frame.length);
        receive(frame);
      }
    });
    socket.on("close", () => {
      if (zk.connected) {
        zk.connected = false;
        report("disconnected");
      }
      for (const { reject } of waiting.splice(0)) reject(lost);
      setTimeout(dial, 50);
    });
    send(int(0), zxid, int(sessionMs), identity, Buffer.of(0));
  }
  setInterval(() => {
    if (performance.now() - (zk.connected ? heardAt : dialedAt) > silenceMs) socket.destroy();
    else if (zk.connected) send(int(-2), int(11));
  }, sessionMs / 6);
  const call = (op, path, ...more) =>
    new Promise((resolve, reject) => {
      if (!zk.connected) return reject(lost);
      waiting.push({ resolve, reject });
      send(int(++xid), int(op), text(path), ...more);
    });
  const zk = {
    connected: false,
    /** Flags: 1 is ephemeral, 2 is sequential, 4 is a container. */
    create: async (path, flags) =>
      (
        await call(
          flags === 4 ? 19 : 1,
          path,
          int(0),
          int(1),
          int(31),
          text("world"),
          text("anyone"),
          int(flags),
        )
      )?.toString("utf8", 4),
    remove: (path) => call(2, path, int(-1)),
    write: (path, data) => call(5, path, text(data), int(-1)),
    async read(path) {
      const body = await call(4, path, Buffer.of(0));
      return body?.toString("utf8", 4, 4 + body.readInt32BE());
    },
    sync: (path) => call(9, path),
    async watch(path) {
      const stat = await call(3, path, Buffer.of(1));
      return stat && { isMine: stat.subarray(44, 52).equals(identity.subarray(0, 8)) };
    },
    async children(path, watches = false) {
      const [body, paths] = [(await call(8, path, Buffer.of(+watches))) ?? [], []];
      for (let at = 4; at < body.length; at += 4 + body.readInt32BE(at))
        paths.push(`${path}/${body.toString("utf8", at + 4, at + 4 + body.readInt32BE(at))}`);
      return paths.sort((one, other) => one.slice(-10) - other.slice(-10));
    },
  };
  dial();
  return zk;
}
