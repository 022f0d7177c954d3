import { expect, test } from "vitest";
import { placeOf } from "../../../model/index.ts";
import { classOf } from "../../builds/bytecode/testing/classes.ts";
import { breakpointAt } from "../../failpoints.ts";
import { sitesIn } from "./sites.ts";

const call = (opcode: string, member: string): string => `${opcode} #1 // Method ${member}:()V`;
const flush = call("invokevirtual", "java/io/BufferedOutputStream.flush");

const classes = [
  classOf("org/example/Journal$Writer", {
    "<init>": [call("invokevirtual", "java/io/File.delete")],
    save: [
      call("invokespecial", 'java/io/FileOutputStream."<init>"'),
      flush,
      flush,
      call("invokevirtual", "java/nio/channels/FileChannel.force"),
      call("invokestatic", "java/nio/file/Files.move"),
      call("invokevirtual", "java/io/File.getName"),
    ],
    lambda$save$0: ["monitorenter"],
  }),
  classOf("org/example/Sender", {
    run: [call("invokeinterface", "java/util/concurrent/BlockingQueue.take"), "monitorenter", flush],
  }),
];

test("finds failpoints in classes that no list names", () => {
  expect(sitesIn(classes).map((site) => `${site.kind}: ${placeOf(breakpointAt(site))}`)).toEqual([
    "file: Journal$Writer.save after FileOutputStream.<init>",
    "write: Journal$Writer.save before BufferedOutputStream.flush",
    "sync: Journal$Writer.save before FileChannel.force",
    "file: Journal$Writer.save after Files.move",
    "lock: Sender.run before synchronized",
    "hand-over: Sender.run after BlockingQueue.take",
    "send: Sender.run before BufferedOutputStream.flush",
  ]);
});
