import { connect } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { setups } from "../../model/peers/index.ts";
import { prepareBuild } from "./build.ts";
import { Host } from "./host.ts";
import { play } from "./play.ts";
import { transcriptOf } from "./record.ts";

/** Connects and writes. Resolves to the number of bytes that it got, when the connection has ended. */
async function visit(port: number, text: string): Promise<number> {
  const socket = connect(port, "127.0.0.1").on("error", () => {});
  socket.resume().write(text);
  await new Promise((resolve) => socket.on("close", resolve));
  return socket.bytesRead;
}

test("a stranger or an earlier start at the peers' ports gets no byte, and changes no episode", async () => {
  const build = await prepareBuild({ patches: [], progress: () => {} });
  const host = await Host.open(build, { rules: "", settings: {}, jvmFlags: [] });
  onTestFinished(() => host.close());
  const { peerPorts } = host.network;
  const episodes = async (): Promise<readonly unknown[]> => {
    const transcripts: unknown[] = [];
    for (const [seed, setup] of setups.slice(0, 3).entries()) {
      const played = await play(host, { setup, moves: [] }, { seed: `stranger ${seed}`, terms: 1 });
      // The last step has the names of the files.
      transcripts.push([played.deviation, transcriptOf(played).slice(0, -1)]);
    }
    return transcripts;
  };
  const alone = await episodes();

  // These come after the server's start has closed all connections, and before the server's own.
  const texts = ["conf\n", "0".repeat(64), ""];
  const visits: Promise<number>[] = [];
  const { network } = host;
  const reset = network.reset.bind(network);
  network.reset = (jvm, start) => {
    reset(jvm, start);
    const ofEarlierStart = `${network.token}${Number(start) - 1};`;
    if (jvm !== undefined)
      visits.push(
        ...peerPorts.flatMap((port) => [...texts, ofEarlierStart].map((text) => visit(port, text))),
      );
  };
  expect(await episodes()).toEqual(alone);
  await host.stop();
  expect(visits.length).toBeGreaterThanOrEqual(3 * texts.length * peerPorts.length);
  expect(new Set(await Promise.all(visits))).toEqual(new Set([0]));

  // Without a reset, too.
  expect(await visit(peerPorts[0]!, "conf\n")).toBe(0);
});
