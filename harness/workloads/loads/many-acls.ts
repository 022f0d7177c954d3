import { type Acl, type SubRequest, digestIdentity, openAcl, permission } from "../../../model/index.ts";
import { createIfAbsent } from "../../clients/create-if-absent.ts";
import { ownSession } from "../../clients/own-session.ts";
import type { RunContext } from "../../clients/run-context.ts";
import type { Session } from "../../clients/session.ts";
import { turns } from "./turns.ts";

const root = "/zabcheck-acls";

const rounds = 150;
/** A *batch* is the znodes that one multi creates. Only a few batches exist, so that snapshots stay small. */
const batch = { nodes: 20, keptMax: 3 };
const longList = { share: 0.05, entries: 500 };

/** The most znodes that this load creates in a run. */
export const aclNodesMax: number = rounds * batch.nodes;

export function setUpAcls(session: Session): Promise<void> {
  return createIfAbsent(session, root, "");
}

/**
 * Creates and deletes thousands of znodes with ACLs of their own. A server numbers the distinct ACLs and
 * counts their references, and its snapshots hold that table. Digests do not cover ACLs, so it reads some.
 */
export async function churnAcls(context: RunContext, timeMs: number): Promise<void> {
  const random = context.random("acls");
  const session = ownSession(context, "acls");
  const batches: (readonly string[])[] = [];
  for await (const round of turns(context, rounds, timeMs)) {
    const paths = Array.from({ length: batch.nodes }, (_, node) => `${root}/${round}.${node}`);
    const operations = paths.map((path, node): SubRequest => {
      // Some znodes share an ACL with others, which outlive them or go first.
      const name = random.chance(0.2) ? `shared.${random.below(batch.nodes)}` : `${round}.${node}`;
      return { op: "create", path, data: "", mode: "persistent", acl: aclOf(name, 1) };
    });
    // A batch whose outcome is unknown may exist.
    if ((await session.perform({ op: "multi", operations })).type !== "fail") batches.push(paths);
    if (batches.length === 0) continue;

    const path = random.pick(random.pick(batches));
    const acl = aclOf(`${round}.set`, random.chance(longList.share) ? longList.entries : 2);
    await session.perform({ op: "setACL", path, acl, version: -1 });
    if (random.chance(0.2)) session.move();
    await session.pipeline([path, random.pick(batches[0]!)].map((each) => ({ op: "getACL", path: each })));
    await deleteOldBatches(session, batches);
  }
  await session.close();
}

async function deleteOldBatches(session: Session, batches: (readonly string[])[]): Promise<void> {
  while (batches.length > batch.keptMax) {
    const operations = batches[0]!.map((path): SubRequest => ({ op: "delete", path, version: -1 }));
    const deleted = await session.perform({ op: "multi", operations });
    const isGone = deleted.type === "ok" || (deleted.type === "fail" && deleted.error === "NoNode");
    if (!isGone) return;
    batches.shift();
  }
}

/** Allows everything, and names this many users besides. */
export function aclOf(name: string, users: number): readonly Acl[] {
  const identities = Array.from({ length: users }, (_, user) => digestIdentity(`${name}.${user}:secret`));
  return [...openAcl, ...identities.map((identity) => ({ permissions: permission.read, ...identity }))];
}
