import { expect, test } from "vitest";
import { changesBetween } from "./changes.ts";
import { classOf } from "./testing/classes.ts";

const call = (name: string): string => `invokevirtual #1 // Method ${name}:()V`;

function changedLines(before: readonly string[], after: readonly string[]): readonly number[] | undefined {
  const build = (run: readonly string[]) => [classOf("Server", { run })];
  return changesBetween(build(before), build(after)).changed[0]?.changedLines;
}

test("a new statement does not make changes of the variables and jumps after it", () => {
  const rest = ["astore_2", "aload_2", "ifnull 9", "return"];
  expect(changedLines(rest, ["astore_3", ...rest])).toHaveLength(1);
});

test("deleted code counts as the line after it", () => {
  expect(changedLines([call("a"), call("b"), call("c")], [call("a"), call("c")])).toEqual([2]);
});

test("ignores how Java 8 closes resources, but not what the method does meanwhile", () => {
  const closing = [call("File.close"), call("java/lang/Throwable.addSuppressed")];
  const java8 = [call("a"), "astore_2", "aload_2", "astore_1", "aload_2", "athrow", ...closing];
  expect(changedLines(java8, [call("a"), ...closing])).toBeUndefined();
  expect(changedLines(java8, [call("b"), ...closing])).toEqual([1]);
});

test("with one kind of compiler, a method with resources is compared in full", () => {
  const closing = call("java/lang/Throwable.addSuppressed");
  expect(changedLines([call("File.close"), closing], [closing])).toEqual([1]);
});

test("ignores a copy of an assigned value only if nothing reads it", () => {
  const assign = "putfield #1 // Field next:Ljava/lang/Integer;";
  const withCopy = ["dup_x1", assign, "astore_2"];
  expect(changedLines([...withCopy, "return"], [assign, "return"])).toBeUndefined();
  expect(changedLines([...withCopy, "aload_2"], [assign, "aload_2"])).toEqual([2]);
});
