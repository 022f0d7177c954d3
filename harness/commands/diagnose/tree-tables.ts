import type { Subtree, TreeSizes } from "../../../checkers/index.ts";
import { formatCount, formatLoggedZxid, parseZxid } from "../../../model/index.ts";

/** A table for the terminal and the page. */
export interface TreeTable {
  readonly name: string;
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

export function describeTree({ server, zxid, znodes, bytes }: TreeSizes): string {
  const state = formatLoggedZxid(parseZxid(zxid));
  return `The tree of ${server} at ${state} has ${formatCount(znodes)} znodes, with ${formatCount(bytes)} bytes of paths and data`;
}

/** The largest parts of a tree. A table without rows is left out. */
export function treeTables(tree: TreeSizes): readonly TreeTable[] {
  const share = (part: number, whole: number): string => `${Math.round((100 * part) / whole)} %`;
  const rowOf = ({ path, znodes, bytes, children }: Subtree, part: string): readonly string[] => [
    part,
    ...[znodes, children, bytes].map(formatCount),
    path,
  ];
  const columns = ["share", "znodes", "children", "bytes", "path"];
  return [
    {
      name: "Subtrees by znodes",
      columns,
      rows: tree.byZnodes.map((subtree) => rowOf(subtree, share(subtree.znodes, tree.znodes))),
    },
    {
      name: "Subtrees by bytes",
      columns,
      rows: tree.byBytes.map((subtree) => rowOf(subtree, share(subtree.bytes, tree.bytes))),
    },
    {
      name: "Sessions by ephemeral znodes",
      columns: ["ephemerals", "session", "such as"],
      rows: tree.sessions.map(({ session, ephemerals, example }) => [
        formatCount(ephemerals),
        session,
        example,
      ]),
    },
  ].filter(({ rows }) => rows.length > 0);
}
