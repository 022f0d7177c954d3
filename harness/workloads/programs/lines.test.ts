import { expect, test } from "vitest";
import { parseProgramLine } from "./lines.ts";

test.each([
  ['{"id":1,"ok":true,"error":null,"token":null}', { id: 1, ok: true }],
  ['{"id":1,"ok":null,"value":null}', { id: 1, ok: null, value: null }],
  ['{"id":1,"ok":true,"token":1152921504606846977}', { id: 1, ok: true, token: "1152921504606846977" }],
  ['{"id":1,"ok":true,"token":"mine"}', undefined],
])("reads %s", (line, read) => expect(parseProgramLine(line)).toEqual(read));
