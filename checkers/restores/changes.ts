import type { Acl, Transaction, Zxid } from "../../model/index.ts";
import { parentPath, refusalIn } from "../../model/sequential/znodes/index.ts";

/** What a transaction does to one znode. */
export type LoggedChange = { readonly zxid: Zxid; readonly path: string } & (
  | { readonly type: "create" | "setACL"; readonly acl: readonly Acl[] }
  | { readonly type: "delete" | "setData" }
);

/** In the order in which a server makes them. Before 3.6, the end of a session does not name its znodes. */
export function changesOf({ header: { zxid }, body }: Transaction): readonly LoggedChange[] {
  if (refusalIn(body) !== undefined) return [];
  if (body.type === "closeSession") return (body.paths ?? []).map((path) => ({ type: "delete", zxid, path }));
  return (body.type === "multi" ? body.transactions : [body]).flatMap((part): LoggedChange | [] => {
    if (!("path" in part) || part.type === "check") return [];
    const { type, path } = part;
    if ("acl" in part) return { type: type === "setACL" ? type : "create", zxid, path, acl: part.acl };
    return { type: "data" in part ? "setData" : "delete", zxid, path };
  });
}

/**
 * The znodes of a snapshot that a replay creates while they are still there, after it has deleted their
 * parent.
 */
export function orphansOf(
  changes: readonly LoggedChange[],
  isInSnapshot: (path: string) => boolean,
): readonly string[] {
  const deleted = new Set<string>();
  const orphans: string[] = [];
  for (const { type, path } of changes) {
    if (type === "delete") deleted.add(path);
    if (type === "create" && deleted.has(parentPath(path)) && !deleted.has(path) && isInSnapshot(path))
      orphans.push(path);
  }
  return orphans;
}
