import { afterEach, expect, test, vi } from "vitest";
import { Contact } from "./contact.ts";

afterEach(() => vi.restoreAllMocks());

/** A number lets that many ms pass. The session timeout is 2 s. */
test.each([
  ["1000 hears 1000", false],
  ["1001", true],
  ["1001 hears", true],
  ["breaks", true],
  ["breaks 1 hears", true],
  ["breaks 1 hears 1 asked succeeds", false],
  ["breaks asked 1 hears succeeds", true],
  ["breaks 1 hears restarts", false],
])("after '%s', a copy may exit: %s", (words, mayExit) => {
  let nowMs = 0;
  let askedMs = 0;
  vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  const contact = new Contact(2000);
  for (const word of ["restarts", ...words.split(" ")]) {
    if (word === "restarts") contact.reset();
    else if (word === "hears") contact.noteHeard();
    else if (word === "breaks") contact.noteBroken();
    else if (word === "asked") askedMs = nowMs;
    else if (word === "succeeds") contact.noteSuccess(askedMs);
    else nowMs += Number(word);
  }
  expect(contact.wasLost).toBe(mayExit);
});
