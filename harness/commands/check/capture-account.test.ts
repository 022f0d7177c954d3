import { expect, test } from "vitest";
import { historyOf, packetsOf, pcapOf, recorded } from "../../../clusters/capture/testing/index.ts";
import { checkDecoded } from "./capture-account.ts";

const packets = packetsOf(recorded("kafka").bytes).slice(0, 900);
const verdictOf = (capture: Buffer): string => checkDecoded(historyOf(capture).account, []).verdict;

test("a capture is undecided if much of it is shortened", () => {
  expect([verdictOf(pcapOf(packets)), verdictOf(pcapOf(packets, 128))]).toEqual(["holds", "unknown"]);
});

test.each([
  ["ICMP", 1, 900, "holds"],
  ["IPsec", 50, 5, "holds"],
  ["IPsec", 50, 900, "unknown"],
])("beside %s (protocol %i) in %i packets, a capture's verdict is %s", (_, protocol, count, expected) => {
  const others = packets.slice(0, count).map((packet) => {
    const bytes = Buffer.from(packet.bytes);
    bytes[bytes.indexOf(Buffer.from([0x45, 0])) + 9] = protocol;
    return { ...packet, bytes };
  });
  expect(verdictOf(pcapOf([...packets, ...others]))).toBe(expected);
});
