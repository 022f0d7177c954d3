import type { DefectFinding } from "../../../results/index.ts";

export const skippedAnswer: DefectFinding = {
  id: "skipped-answer",
  title: "A server skips the response to a request of a moved session, and answers the next one",
  narrative: [
    "A client tries to move its session to A. A's REVALIDATE is delayed.",
    "The client gives up, and moves to another server, B.",
    "The late REVALIDATE arrives. The leader makes A the session's owner.",
    "The client sends a write and a read to B, without waiting in between. The leader refuses the write with SessionMoved.",
    "B sends no response to the write. It only queues a mark that will close the connection.",
    "B queues the response to the read behind that mark, and sends it before it closes.",
    "The client gets a response with the wrong xid. Apache's Java client calls that `Xid out of order`.",
  ],
  places: [
    {
      file: "server/FinalRequestProcessor",
      method: "processRequest",
      release: "3.9.5",
      line: 575,
      says: "`processRequest` returns without a response, and continues with the session's next request.",
    },
    {
      file: "server/NIOServerCnxn",
      method: "sendCloseSession",
      release: "3.9.5",
      line: 117,
      says: "The connection stays open until the thread that writes reaches the mark.",
    },
  ],
  fix: "A connection must send nothing that was queued after `closeConn`.",
  likelihood: "Rare, and mild. The client loses a connection that the server was about to close anyway.",
  related: "ZOOKEEPER-710 introduced the closing of the connection.",
};
