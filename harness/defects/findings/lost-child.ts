import type { DefectFinding } from "../../../results/index.ts";

export const lostChild: DefectFinding = {
  id: "lost-child",
  title: "A replay over a fuzzy snapshot loses the children of a znode that was created again",
  narrative: [
    "A server begins a snapshot.",
    "Clients delete /p, create /p, and create /p/c. The snapshot gets the new /p and /p/c.",
    "The server restarts. Its replay deletes /p, and creates it without children.",
    "The replay finds /p/c in the table of all znodes, and does not add it to /p.",
    "/p/c can be read, but /p does not list it and can be deleted. The digest can still agree with the leader's.",
    "The next snapshot walks the tree from the root, and leaves /p/c out.",
  ],
  places: [
    {
      file: "server/DataTree",
      method: "deleteNode",
      release: "3.9.5",
      line: 562,
      says: "The replayed deletion removes only the parent. Its later children stay in the table.",
    },
    {
      file: "server/DataTree",
      method: "createNode",
      release: "3.9.5",
      line: 459,
      says: "Whether the znode exists is decided by that table. If it does, its parent is not changed.",
    },
  ],
  fix: "A replayed create must add an existing znode to its parent's children, and bring the parent's cversion and pzxid up to date.",
  likelihood:
    "Plausible for a large tree, whose snapshot takes seconds, and for parents that come and go, such as the containers of locks. The server must then load that snapshot.",
  related: "It came with the fix of ZOOKEEPER-4846. Before that, the parent's own list of children decided.",
};
