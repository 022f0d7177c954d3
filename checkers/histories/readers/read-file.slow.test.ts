import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { encodeEvent, encodeHeader } from "../../../model/index.ts";
import { readHistory } from "./index.ts";

let folder = "";

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "zabcheck-read-"));
});
afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

function put(name: string, content: string | Uint8Array): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  return path;
}

const event = { index: 0, time: 0, process: 0, type: "invoke", f: "read", value: null } as const;
const texts = {
  zabcheck: encodeHeader() + encodeEvent(event),
  "jepsen-edn": "{:process 0, :type :invoke, :f :read, :value nil}\n",
  "jepsen-json": `[${JSON.stringify(event)}]`,
  "jepsen-log": "0\t:invoke\t:read\tnil\n",
  "etcd-report": `{"ClientId":0,"Input":{"Type":"range","Range":{}},"Call":1,"Output":{},"Return":0}\n`,
};

describe("a file compressed by gzip", () => {
  test.each(Object.entries(texts))("is read in every format: %s", async (format, text) => {
    const history = await readHistory(put("history.gz", gzipSync(text)));
    expect(history).toMatchObject({ format, events: [{ process: 0, type: "invoke" }] });
  });

  test("that unpacks to far more than a history is refused before it fills the memory", async () => {
    const part = gzipSync(`${" ".repeat(1 << 16)}\n`.repeat(1 << 8));
    const path = put("bomb.gz", Buffer.concat(Array.from({ length: 100 }, () => part)));
    await expect(readHistory(path, "jepsen-log")).rejects.toThrow(
      /bomb.gz: the file unpacks to more than \d+ MiB/,
    );
  });

  test("that is damaged or cut off is refused", async () => {
    const packed = gzipSync(texts["jepsen-edn"].repeat(100));
    const message = /a.gz: the compressed data are corrupt or truncated/;
    await expect(readHistory(put("a.gz", packed.subarray(0, 50)))).rejects.toThrow(message);
    packed[40] = packed[40]! ^ 255;
    await expect(readHistory(put("a.gz", packed))).rejects.toThrow(message);
  });
});

describe("a directory", () => {
  const other = "{:process 5, :type :invoke, :f :read, :value nil}\n";

  test("of a test in Jepsen's store: the best file that can be read", async () => {
    const run = "store/etcd/20260401T100000.000Z";
    put(`${run}/jepsen.log`, texts["jepsen-log"]);
    put(`${run}/test.jepsen`, "JEPSEN\0\0\0\u0001");
    put(`${run}/results.edn`, "{:valid? true}");
    symlinkSync("20260401T100000.000Z", join(folder, "store/etcd/latest"));
    symlinkSync("etcd/20260401T100000.000Z", join(folder, "store/latest"));
    const fileOf = async (path: string): Promise<string> =>
      (await readHistory(join(folder, path))).file.slice(folder.length + 1);
    expect(await fileOf(run)).toBe(`${run}/jepsen.log`);
    put(`${run}/history.txt`, texts["jepsen-log"]);
    expect(await fileOf("store/etcd")).toBe("store/etcd/latest/history.txt");
    put(`${run}/history.edn.gz`, gzipSync(other));
    expect(await fileOf("store")).toBe("store/latest/history.edn.gz");
    put(`${run}/history.edn`, "{:process 5, :ty");
    const history = await readHistory(join(folder, run));
    expect(history.events[0]?.process).toBe(5);
    expect(history.warnings).toEqual([
      expect.stringMatching(/history.edn:1: .*history.edn.gz was read instead$/),
    ]);
  });

  test("of a run of zabcheck", async () => {
    put("register/latest/history.jsonl", texts.zabcheck);
    expect(await readHistory(join(folder, "register"))).toMatchObject({ format: "zabcheck" });
  });

  test("without a history says what was expected", async () => {
    await expect(readHistory(folder)).rejects.toThrow("no history in this directory; expected history.jsonl");
    put("test.jepsen", "JEPSEN");
    await expect(readHistory(folder)).rejects.toThrow("only test.jepsen, which is binary");
  });
});

describe("input that is not a history is refused with a readable message", () => {
  test.each([
    ["a zip archive", "PK\u0003\u0004", "a zip archive"],
    ["Jepsen's binary file", "JEPSEN\0\0\0\u0001", "Jepsen's binary format"],
    ["a tar archive", gzipSync(`${"a".padEnd(257, "\0")}ustar`), "a tar archive"],
    ["text that was compressed twice", gzipSync(gzipSync("a")), "compressed by gzip more than once"],
    ["other bytes", "\u0001\0\u0002", "the file is binary"],
    ["white space", " \n\n", "the file is empty"],
    ["a NUL byte", `${texts["jepsen-edn"]}{:a \0}\n`, "history:2: the line holds a NUL byte"],
    [
      "Latin-1",
      Buffer.from(`${texts["jepsen-edn"]}{:a "\u00e4"}\n`, "latin1"),
      "history:2: the line holds bytes that are not UTF-8",
    ],
  ])("%s", async (_, content, message) => {
    await expect(readHistory(put("history", content))).rejects.toThrow(message);
  });

  test.each([
    ["a byte order mark", (text: string) => `\uFEFF${text}`],
    ["carriage returns", (text: string) => text.replaceAll("\n", "\r\n")],
  ])("but %s is accepted", async (_, change) => {
    for (const [format, text] of Object.entries(texts))
      expect(await readHistory(put("history", change(text)))).toMatchObject({
        format,
        events: [{ process: 0 }],
      });
  });
});
