import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type EventDraft, sessionEventDraft, watchEventDraft } from "../../../model/index.ts";
import { candidatesPath, claimDraft, clientSessionDraft, oneLeader } from "../../../model/recipes/index.ts";
import { checkHolders } from "./holders.ts";
import { election, type ElectionRecorder } from "./testing/histories.ts";

const first = `${candidatesPath}/c1-0000000000`;
const session = (client: number): string => `0x${client + 1}`;
const at = (client: number) => ({ session: session(client), server: "s1", process: client });
const joining = (client: number) =>
  ({ op: "create", path: `${candidatesPath}/c${client}-`, data: "", mode: "ephemeral-sequential" }) as const;
const deletion = { op: "delete", path: first, version: -1 } as const;

type Move = (recorder: ElectionRecorder, client: number) => unknown;
const adds =
  (draft: (client: number) => EventDraft): Move =>
  (r, client) =>
    r.builder.add(draft(client));

const moves: { readonly [name: string]: Move } = {
  join: (r, client) => r.act(client, joining(client)),
  joinInMulti: (r, client) => r.act(client, { op: "multi", operations: [joining(client)] }),
  joinUnanswered: (r, client) => r.actUnanswered(client, joining(client)),
  take: (r, client) => r.create(client, "/lock", "ephemeral"),
  takeUnanswered: (r, client) =>
    r.actUnanswered(client, { op: "create", path: "/lock", data: "", mode: "ephemeral" }),
  readLock: (r, client) => r.act(client, { op: "getData", path: "/lock" }),
  list: (r, client) => r.act(client, { op: "getChildren", path: candidatesPath }),
  listRoot: (r, client) => r.act(client, { op: "getChildren", path: "/" }),
  exists: (r, client) => r.act(client, { op: "exists", path: first }),
  delete: (r, client) => r.act(client, deletion),
  deleteUnanswered: (r, client) => r.actUnanswered(client, deletion),
  write: (r, client) => r.create(client, "/alive"),
  lead: (r, client) => r.claim(client, true),
  resign: (r, client) => r.claim(client, false),
  read: adds((client) => claimDraft(client, { shared: true })),
  holdOther: adds((client) => claimDraft(client, { key: "other" })),
  expire: (r, client) => r.expire(client),
  ended: adds((client) => clientSessionDraft(client, "session-ended", session(client))),
  told: adds((client) => sessionEventDraft({ f: "session-expired", ...at(client) })),
  woken: adds((client) => watchEventDraft({ type: "NodeDeleted", path: first, zxid: -1 }, at(client))),
  connect: adds((client) =>
    sessionEventDraft({ f: "connect", ...at(client), resumed: false, timeoutMs: 4000, lastZxidSeen: 0 }),
  ),
  program: adds(() => ({
    process: "program-1",
    type: "info",
    f: "program",
    value: { command: "x", sessionMs: 4000 },
  })),
  fences: adds(() => ({ process: "program-1", type: "info", f: "fences", value: null })),
  starved: adds((client) => ({ process: `program-${client}`, type: "info", f: "starved", value: 2000 })),
  leadLow: adds((client) => claimDraft(client, { token: 1 })),
  leadHigh: adds((client) => claimDraft(client, { token: 2 })),
  second: (r, second) => r.builder.at(second * 1e9),
};

const programs = "program1 connect1 connect2 join1 lead1";
const fenced = "program1 fences1 connect1 connect2 join1 lead1 resign1 lead2 resign2";

/** A word is a move and its client. */
test.each([
  ["join1 lead1 list2 lead2", "two-holders"],
  ["join1 lead1 resign1 lead2", "holds"],
  ["read1 read2", "holds"],
  ["read1 lead2", "two-holders"],
  ["holdOther1 lead2", "holds"],
  ["join1 lead1 expire1 list2 lead2", "holds"],
  ["join1 expire1 list2 lead2 lead1", "holds"],
  ["join1 lead1 expire1 exists2 lead2", "holds"],
  ["join1 lead1 expire1 woken2 lead2", "holds"],
  ["join1 lead1 expire1 listRoot2 lead2 list2", "holds"],
  ["joinInMulti1 lead1 expire1 list2 lead2", "holds"],
  ["joinUnanswered1 list1 lead1 expire1 list2 lead2", "holds"],
  ["take1 lead1 expire1 take2 lead2", "holds"],
  ["takeUnanswered1 readLock1 lead1 expire1 takeUnanswered2 readLock2 lead2", "holds"],
  ["join1 lead1 ended1 lead2", "holds"],
  ["take1 readLock1 lead1 take2 lead2", "two-holders"],
  ["join1 lead1 listRoot2 lead2", "two-holders"],
  ["join1 lead1 lead2 expire1 list2", "two-holders"],
  ["join1 lead1 delete2 woken2 list2 lead2", "two-holders"],
  ["join1 lead1 deleteUnanswered1 list2 lead2", "two-holders"],
  ["join1 lead1 deleteUnanswered2 list2 lead2", "unknown"],
  ["join1 lead1 deleteUnanswered2 list2 lead2 write1", "two-holders"],
  ["join1 lead1 ended1 lead2 told1 resign1", "holds"],
  ["join1 lead1 ended1 lead2 resign2 told1", "holds"],
  ["join1 lead1 ended1 lead2 told1", "unaware-holder"],
  ["join1 lead1 told1 lead2 resign1", "unaware-holder"],
  [`${programs} second3 lead2 resign1`, "two-holders"],
  [`${programs} lead3`, "unknown"],
  // With a timeout of 4 s, a program has 5 s from its last contact. The news of its expiry is no contact.
  [`${programs} ended1 lead2 second5 resign1`, "holds"],
  [`${programs} ended1 lead2 second6 resign1`, "unaware-holder"],
  [`${programs} second5 ended1 lead2 told1 second6 resign1`, "unaware-holder"],
  [`${programs} second3 list1 ended1 lead2 second8 resign1`, "holds"],
  [`${programs} second3 list2 ended1 lead2 second8 resign1`, "unaware-holder"],
  [`${programs} ended1 lead2 second3 starved1 second7 resign1`, "holds"],
  [`${programs} ended1 lead2 second3 starved1 second8 resign1`, "unaware-holder"],
  [`${programs} ended1 lead2 second3 starved2 second7 resign1`, "unaware-holder"],
  [`${programs} ended1 lead2 second3 starved1 starved1 second8 resign1`, "unaware-holder"],
  [`${programs} second4 join2 ended1 ended2 lead2 second6 resign1`, "unaware-holder"],
  ["join1 lead1 told1 ended2 lead2 resign1", "unaware-holder"],
  [`${fenced} leadHigh1 ended1 ended2 leadLow2 second9 resign1`, "holds"],
  [`${fenced} lead1 ended1 leadHigh2 second9 resign1`, "unaware-holder"],
  [`${fenced} leadLow1 ended1 leadHigh2 second9 resign1`, "holds"],
  [`${fenced} leadHigh1 ended1 leadLow2 resign1`, "falling-token"],
  [`${fenced} leadLow1 leadHigh2 resign1`, "two-holders"],
])("%s: %s", (words, expected) => {
  const recorder = election();
  for (const word of words.split(" ")) moves[word.slice(0, -1)]!(recorder, Number(word.at(-1)));
  const { verdict, findings = [], tolerated } = checkHolders(recorder.builder.events, oneLeader);
  expect(verdict === "violated" ? findings[0]?.kind : verdict).toBe(expected);
  if (verdict === "holds" && /ended|expire/.test(words))
    expect(tolerated).toEqual({ "overlaps with a zombie": 1 });
});

const step = fc.tuple(fc.constantFrom("lead", "lead", "resign", "expire"), fc.integer({ min: 1, max: 4 }));

test("the verdict is that of an observer who sees sessions expire", async () => {
  await fc.assert(
    fc.property(fc.array(step), fc.constantFrom("join", "joinUnanswered", "joinInMulti"), (steps, joins) => {
      const recorder = election();
      const [leaders, expired] = [new Set<number>(), new Set<number>()];
      for (const client of [1, 2, 3, 4]) moves[joins]!(recorder, client);
      let hasTwo = false;
      for (const [move, client] of steps) {
        moves["list"]!(recorder, 0);
        moves[move]!(recorder, client);
        if (move === "resign") leaders.delete(client);
        else (move === "lead" ? leaders : expired).add(client);
        hasTwo ||= [...leaders].filter((each) => !expired.has(each)).length > 1;
      }
      expect(checkHolders(recorder.builder.events, oneLeader).verdict).toBe(hasTwo ? "violated" : "holds");
    }),
  );
});
