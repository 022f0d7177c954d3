import { expect, it } from "vitest";
import { InputError } from "../errors.ts";
import { parseMessageLine, readMessages } from "./message.ts";

it("reads a message with the details of its transaction", () => {
  const line = "675315.780 pass 3>1 2888 3.2 6 PROPOSAL 100000001 session=0200000a4dad0000 cxid=0 op=-10";
  expect(parseMessageLine(line)).toEqual({
    timeMs: 675315.78,
    action: "pass",
    from: 3,
    to: 1,
    port: 2888,
    link: "3.2",
    position: 6,
    type: "PROPOSAL",
    zxid: "100000001",
    details: { session: "0200000a4dad0000", cxid: "0", op: "-10" },
  });
});

it("reads connection events", () => {
  expect(parseMessageLine("674929.957 close 2>3 3888 3.1")).toMatchObject({ action: "close", link: "3.1" });
});

it("refuses a line that was cut", () => {
  expect(() => parseMessageLine("675315.780 pass 3>1 28")).toThrow(InputError);
});

it("reads a record up to where its writer was killed", () => {
  const line = "674929.957 close 2>3 3888 3.1";
  expect(readMessages(`${line}\nrules 1\n${line}\n674929.957 clo`)).toHaveLength(2);
});
