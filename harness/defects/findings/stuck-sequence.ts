import type { DefectFinding } from "../../../results/index.ts";

export const stuckSequence: DefectFinding = {
  id: "stuck-sequence",
  title: "A parent stops counting at the sequence number 2147483647",
  narrative: [
    "2^31 - 1 children were created in /p. A sequential create gets the number 2147483647.",
    "The leader logs the parent's next count, which has wrapped around to -2147483648.",
    "Each server takes that lower count for one from a replay, and keeps the parent's cversion and pzxid.",
    "While that create is in flight, the next one gets -2147483648. Later ones get 2147483647 again, or NodeExists.",
    "The leader has computed its digest with the new count, so all servers report that their digests do not match.",
  ],
  places: [
    {
      file: "server/PrepRequestProcessor",
      method: "pRequest2TxnCreate",
      release: "3.9.5",
      line: 684,
      says: "The parent's next count overflows, as the programmer's guide describes.",
    },
    {
      file: "server/DataTree",
      method: "createNode",
      release: "3.9.5",
      line: 475,
      says: "The parent takes the count only if it is greater, as a signed number.",
    },
  ],
  fix: "Compare the two counts by the sign of their difference, here and in setCversionPzxid.",
  likelihood:
    "Certain for a parent that lives long enough, such as that of a busy lock or queue. At 100 creates a second, that takes eight months.",
  related: "It came with the fix of ZOOKEEPER-3249. ZOOKEEPER-4706 proposes sequence numbers of 64 bits.",
};
