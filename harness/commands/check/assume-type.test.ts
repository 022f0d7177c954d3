import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { main } from "../../main.ts";
import { catchPrinted, forgetPrinted, stderr, stdout } from "../../testing/printed.ts";

catchPrinted();

const folder = mkdtempSync(join(tmpdir(), "zabcheck-types-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Checks operations such as "0 read nil > 1", one after the other. */
async function check(operations: string, ...words: readonly string[]) {
  const lines = operations.split("; ").flatMap((operation) => {
    const [, process, f, argument, result = argument] = /^(\d) (\S+) (.*?)(?: > (.*))?$/.exec(operation)!;
    return [`${process} :invoke :${f} ${argument}\n`, `${process} :ok :${f} ${result}\n`];
  });
  const file = join(folder, "history.txt");
  writeFileSync(file, lines.join(""));
  forgetPrinted();
  const code = await main(["check", file, "--json", ...words]);
  return [code, code < 3 ? JSON.parse(stdout).files[0].assumedType : stderr];
}

test.each([
  ["0 write 1; 1 read nil > 1", 0, "register"],
  ["0 write 1; 1 cas [1 2]; 0 read nil > 2", 0, "cas-register"],
  ["0 write 1; 0 read nil > 2", 1, "register"],
  ["0 add 1; 1 read nil > 1", 0, "counter"],
  ["0 add [7 1]; 1 read [7 nil] > [7 2]", 1, "counter"],
  ["0 add 1; 1 read nil > #{1}", 0, "set"],
  ["0 append 1; 1 read nil > [1]", 0, "append-list"],
  ["0 enqueue 1; 1 dequeue nil > 1", 0, "queue"],
  ["0 generate nil > 5; 1 generate nil > 3", 0, "unique-ids"],
  ["0 generate nil > 5; 1 generate nil > 5", 1, "unique-ids"],
  ["0 acquire nil; 0 release nil; 1 acquire nil", 0, "mutex"],
  ["0 acquire nil; 1 acquire nil", 1, "mutex"],
  ["0 members nil > nil; 0 join 1; 1 members nil > [1]", 0, "membership"],
])("without --as, %s exits with %i as a %s", async (operations, code, type) => {
  expect(await check(operations)).toEqual([code, type]);
});

test("the transactions of another system are not etcd's", async () => {
  expect((await check("0 txn [[:append 1 1]]", "--as", "etcd"))[0]).toBe(64);
});

test("an option can rule types out", async () => {
  expect(await check("0 acquire nil; 1 acquire nil", "--initial", "2")).toEqual([0, "semaphore"]);
});

test.each([
  ["0 write 1; 0 write 2; 1 read nil > 1", "cas-register (violated), zookeeper-register (holds)"],
  ["0 acquire nil; 0 acquire nil; 0 release nil; 0 release nil; 1 acquire nil", "reentrant-mutex (holds)"],
  ["0 txn [[:append 1 1]]; 1 txn [[:r 1 nil]] > [[:r 1 []]]", '"txn"'],
  ["0 broadcast 1; 1 read nil > [1]", '"broadcast", "read"'],
])("%s is refused, and the message has %s", async (operations, words) => {
  expect(await check(operations)).toEqual([64, expect.stringContaining(words)]);
});

test.each([
  ["counter", "add 1", "read nil > nil"],
  ["set", "add 1", "read nil > nil"],
  ["append-list", "append 1", "read nil > nil"],
  ["queue", "enqueue 1", "drain nil > nil"],
  ["recipe-queue", "enqueue 1", "drain nil > nil"],
  ["kv", 'put {:key "a" :value "x"}', 'get {:key "a"} > nil'],
  ["kv", 'put {:key "a" :value "x"}', 'get {:key "a"} > {:key "a" :value nil}'],
  ["versioned-register", 'setData {:path "/a" :data "x"}', 'getData {:path "/a"} > nil'],
])("nil is the empty %s, and wrong after %s", async (type, write, read) => {
  expect((await check(`0 ${read}; 0 ${write}`, "--as", type))[0]).toBeOneOf([0, 2]);
  expect((await check(`0 ${write}; 0 ${read}`, "--as", type))[0]).toBe(1);
});
