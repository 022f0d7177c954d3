import { connect } from "node:net";
import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { FailpointListener } from "./listener.ts";

const site = { className: "a.Log", method: "commit", call: "FileChannel.force", kind: "sync" } as const;

async function ask(request: string, onHit?: FailpointListener["onHit"]): Promise<readonly number[]> {
  const listener = new FailpointListener([site], ["s1"]);
  onTestFinished(() => listener.close());
  listener.onHit = onHit;
  const socket = connect(await listener.open(), "127.0.0.1");
  socket.write(Buffer.of(0), () =>
    socket.write(Buffer.concat([Buffer.of(request.length), Buffer.from(request)])),
  );
  return [...(await buffer(socket))];
}

test("reports ZooKeeper's frames without repeats, and replies once", async () => {
  const frame = "org.apache.zookeeper.server.Log$1.commit(Log.java:7)\n";
  const reply = await ask(`9 s1 0\n${frame}${frame}java.lang.Thread.run(Thread.java:1)\n`, (hit) => {
    expect(hit).toMatchObject({ server: "s1", thread: 9, site, stack: ["Log$1.commit:7"] });
    hit.recall();
    hit.release("after a short write");
    hit.release();
  });
  expect(reply).toEqual([2, 1]);
});

test("lets a thread continue if nobody listens", async () => {
  expect(await ask("9 s1 0\n")).toEqual([0, 0]);
});

test.each(["9 s2 0\n", "9 s1 1\n", "9 s1 length\n", ""])("hangs up on %j", async (request) => {
  expect(await ask(request)).toEqual([]);
});
