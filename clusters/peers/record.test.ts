import { expect, test } from "vitest";
import { type Packet, setups, signatureOf } from "../../model/peers/index.ts";
import type { Played } from "./play.ts";
import { firstDifference, transcriptOf } from "./record.ts";

/** The tested server sends these to s1 in step 1. */
function sending(...packets: readonly Packet[]) {
  const ends = { learner: 1, leader: 2 };
  const happenings = packets.map((packet) => ({ is: "packet", ends, from: 2, packet, timeMs: 0 }));
  const played = {
    episode: { setup: setups[0] },
    steps: [{ happenings: [] }, { happenings }],
    files: new Map(),
  };
  return transcriptOf(played as unknown as Played);
}

const diff = (zxid: number): Packet => ({ type: "DIFF", zxid });
const snap = (zxid: number): Packet => ({ type: "SNAP", zxid });

test("the ACK of a proposal is no difference, but that of NEWLEADER is", () => {
  expect(firstDifference(sending({ type: "ACK", zxid: 11 }), sending())).toBeUndefined();
  expect(firstDifference(sending({ type: "ACK", zxid: 10 }), sending())).toMatchObject({
    step: 1,
    deviation: { seen: { message: { packet: { type: "ACK" } } }, expected: [{ kind: "nothing-more" }] },
  });
});

test("differences that vary only in their zxids have one signature", () => {
  const signature = (own: Packet, stock: Packet): string =>
    signatureOf(firstDifference(sending(own), sending(stock))!.deviation);
  expect(signature(snap(11), diff(11))).toBe(signature(snap(23), diff(23)));
  expect(signature(snap(11), diff(11))).not.toBe(signature(diff(11), snap(11)));
});
