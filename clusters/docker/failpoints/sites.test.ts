import { expect, test } from "vitest";
import { placeOf } from "../../../model/index.ts";
import { breakpointAt } from "../../failpoints.ts";
import { sitesIn } from "./sites.ts";

const disassembly = `Compiled from "Journal.java"
public final class org.example.Journal$Writer<T> implements java.lang.Runnable {
  private java.io.File file;
  org.example.Journal$Writer();
       1: invokevirtual #1 // Method java/io/File.delete:()Z
  public synchronized <V> void save(V) throws java.io.IOException;
       1: invokespecial #2 // Method java/io/FileOutputStream."<init>":(Ljava/io/File;)V
       2: invokevirtual #3 // Method java/io/BufferedOutputStream.flush:()V
       3: invokevirtual #3 // Method java/io/BufferedOutputStream.flush:()V
       4: invokevirtual #4 // Method java/nio/channels/FileChannel.force:(Z)V
       5: invokestatic  #5 // Method java/nio/file/Files.move:()V
       6: invokevirtual #6 // Method java/io/File.getName:()Ljava/lang/String;
  private void lambda$save$0();
       1: monitorenter
}
class org.example.Sender {
  public void run();
       1: invokeinterface #1,  1 // InterfaceMethod java/util/concurrent/BlockingQueue.take:()Ljava/lang/Object;
       2: monitorenter
       3: invokevirtual #2 // Method java/io/BufferedOutputStream.flush:()V
}
`;

test("finds failpoints in classes that no list names", () => {
  expect(sitesIn(disassembly).map((site) => `${site.kind}: ${placeOf(breakpointAt(site))}`)).toEqual([
    "file: Journal$Writer.save after FileOutputStream.<init>",
    "write: Journal$Writer.save before BufferedOutputStream.flush",
    "sync: Journal$Writer.save before FileChannel.force",
    "file: Journal$Writer.save after Files.move",
    "lock: Sender.run before synchronized",
    "hand-over: Sender.run after BlockingQueue.take",
    "send: Sender.run before BufferedOutputStream.flush",
  ]);
});
