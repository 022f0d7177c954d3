import type { ServerDefect } from "../defect.ts";

/** It has no mechanism, and excuses nothing: the workload `api` writes "/" only with its option `writeRoot`. */
export const rootAlias: ServerDefect = {
  id: "root-alias",
  summary:
    "While a change of the root znode is in flight, a leader checks the root's children against its old ACL, and proposes wrong digests.",
  impact: "wrong outcome",
  needs: "a setACL or setData of the root, in flight with a create or delete of its child",
  method: "PrepRequestProcessor.getRecordForPath",
  fixedIn: [],
  proposal: "the leader keeps the root's outstanding changes under one path",
  proposalTried: "With it as a Byteman rule, one run of this workload on 3.10.0 showed neither effect.",
  related: "The fix of stale-acl covers every other znode.",
  reproductions: [
    {
      affected: ["3.10.0"],
      shows: { finds: ["stale-acl"] },
      quotes: /Digests are not matching/,
      run: { workload: "api", rate: 100, clients: 2 },
      steps: ["wait 3s", "end"],
      decisiveOptions: { options: { writeRoot: 1 } },
    },
  ],
};
