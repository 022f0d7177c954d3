import { expect, test } from "vitest";
import { digestIdentity, maskedAcl, sequenceSuffix } from "../../model/sequential/znodes/index.ts";
import { JuteWriter } from "../protocol/jute-writer.ts";
import { writeRequest } from "../protocol/requests.ts";
import { ConnectionDecoder } from "./connection-decoder.ts";
import { Recording } from "./recording.ts";
import { disguisedAuth, disguisedEntry, disguisedPath, newDisguise } from "./disguise.ts";

const disguise = newDisguise();

test("a disguised password opens only the disguised ACL of the real one", () => {
  const real = { permissions: 31, ...digestIdentity("me:right") };
  const entry = disguisedEntry(real, disguise);
  expect(digestIdentity(disguisedAuth("me:right", disguise)).id).toBe(entry.id);
  expect(digestIdentity(disguisedAuth("me:wrong", disguise)).id).not.toBe(entry.id);
  expect(maskedAcl([entry])).toEqual([disguisedEntry(maskedAcl([real])[0]!, disguise)]);
});

test.each(["/a/", "/a/n-", "/a/n7", "/a/0000000001", "/a/config"])(
  "%s keeps its sequence numbers",
  (path) => {
    for (const suffix of [0, 2 ** 31 - 1, -5, -(2 ** 31)].map(sequenceSuffix))
      expect(disguisedPath(path + suffix, disguise)).toBe(disguisedPath(path, disguise) + suffix);
  },
);

test.each([true, false])("a history has no credentials of any scheme (embedded: %s)", (isEmbedded) => {
  const events: object[] = [];
  const recording = new Recording({ record: (event) => events.push(event), isEmbedded });
  const decoder = new ConnectionDecoder(recording, "c1", "s1").expectHandshake();
  const acl = ["auth", "digest", "own", "world"].flatMap((scheme) =>
    ["me:planted", "planted"].map((id) => ({ permissions: 31, scheme, id })),
  );
  for (const request of [
    { op: "addAuth", scheme: "own", auth: "planted" },
    { op: "multi", operations: [{ op: "create", path: "/a", data: "", mode: "persistent", acl }] },
  ] as const) {
    const writer = new JuteWriter();
    writer.frame(() => writeRequest(writer, request, 1, "3.6"));
    decoder.fromClient(writer.take());
  }
  expect(events).toHaveLength(2);
  expect(JSON.stringify(events)).not.toContain("planted");
});
