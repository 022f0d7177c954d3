import type { DefectFinding } from "../../../results/index.ts";

export const skippedAnswer: DefectFinding = {
  id: "skipped-answer",
  title: "A server skips the answer to a request of a moved session, and answers the next one",
  story: [
    "A client tries to move its session to A. A's REVALIDATE is delayed.",
    "The client gives up, and moves to another server, B.",
    "The late REVALIDATE arrives. The leader makes A the session's owner.",
    "The client sends a write and a read to B, without waiting in between. The leader refuses the write with SessionMoved.",
    "B sends no answer to the write. It only queues a mark that will close the connection.",
    "B queues the answer to the read behind that mark, and sends it before it closes.",
    "The client gets an answer with the wrong xid. Apache's Java client calls that `Xid out of order`.",
  ],
  code: [
    {
      file: "server/FinalRequestProcessor",
      release: "3.9.5",
      firstLine: 566,
      line: 575,
      says: "`processRequest` returns without an answer, and continues with the session's next request.",
      lines: [
        "} catch (SessionMovedException e) {",
        "    // session moved is a connection level error, we need to tear",
        "    // down the connection otw ZOOKEEPER-710 might happen",
        "    // ie client on slow follower starts to renew session, fails",
        "    // before this completes, then tries the fast follower (leader)",
        "    // and is successful, however the initial renew is then",
        "    // successfully fwd/processed by the leader and as a result",
        "    // the client and leader disagree on where the client is most",
        "    // recently attached (and therefore invalid SESSION MOVED generated)",
        "    cnxn.sendCloseSession();",
        "    return;",
      ],
    },
    {
      file: "server/NIOServerCnxn",
      release: "3.9.5",
      firstLine: 116,
      line: 117,
      says: "The connection stays open until the thread that writes reaches the mark.",
      lines: ["public void sendCloseSession() {", "    sendBuffer(ServerCnxnFactory.closeConn);", "}"],
    },
  ],
  fix: "A connection must send nothing that was queued after `closeConn`.",
  likelihood: "Rare, and mild. The client loses a connection that the server was about to close anyway.",
  related: "ZOOKEEPER-710 introduced the closing of the connection.",
};
