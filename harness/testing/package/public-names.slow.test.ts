import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { installed } from "../index.ts";

/**
 * The names that users can import. Removing or renaming one breaks their programs. Add a name if it is useful
 * by itself and will stay.
 */
const publicNames: { readonly [entry: string]: { readonly values: string; readonly types: string } } = {
  model: {
    values: `HistoryBuilder HistoryDecoder InputError OperationError appendList casRegister clients complete counter
      disabled each encodeEvent encodeHeader equal fifoQueue forAll invoke keyValue models mutex nameOf opaque ownedMutex pairs
      measuring priorityQueue product readWriteLock refinement register semaphore servers setOf setOfValues stack table uniqueIds
      receiveMessage sendMessage update vacuous vocabulary`,
    types: `Action Adding AddingTo Additions Fle
      Call Client Event FiniteSet IdentitySet Json PropertyResult Model ModelDefinition Now Parameters PerClient
      PerPair PerServer RecordedHistory SequentialSpecification Server Value`,
  },
  "model/zab": {
    values: `after candidateOf commonLength deliverUpTo deliveredBy disabled disconnect emptyLog followersAt
      isInSync isLater isMoreRecent isSameZxid lastZxid leave linearizable localRead offeredLog receive
      reply send sendHistory setOf steps beginRead endRead endWrite isReading`,
    types: `Log Outcome Rules Server Steps ToFollower ToLeader Transaction Variant Variants Zab ZabVariant ZabZxid`,
  },
  "model/recipes": {
    values: `childPath inSequence modeOf nodeName outOfElection recipeBlockers rest send`,
    types: `BarrierVariant CandidateDecision CandidateDecisions CandidateState ConfigurationVariant
      ConsumerState Decision ElectionVariant LockState LockVariant MemberListState MemberState
      MembershipVariant ParticipantState QueueVariant ReaderState RecipeEvent RecipeRequest RecipeResponse ServiceState
      TakerState UniqueIdsVariant Variants WriterState`,
  },
  checkers: {
    values: `attribute checkTransactionLogs checkZookeeper describeFinding incidentsOf explore analyzeServerLogs analyzeZookeeper
      linearizable readHistory readServerLog readZookeeperFile`,
    types: `Counterexample ExplorationOptions ExplorationResult FileHistory CauseEvidence Finding Incident
      LinearizabilityOptions
      LinearizabilityVerdict Outcome StatedReading TransactionLogOptions Verdict Violation ZookeeperOptions`,
  },
  clusters: {
    values: "EmbeddedCluster createDockerCluster readServerDisks",
    types: `Cluster ClusterClient ConnectOptions ConnectResult DockerCluster DockerClusterOptions EmbeddedOptions Fault FaultKind
      RequestOutcome ServerName`,
  },
  results: {
    values: "findRun readManifest renderRun",
    types: "Manifest RunManifest SearchFailure SearchRecord",
  },
  harness: {
    values:
      "ClientOperations GuaranteeCheck createIfAbsent analyzeRun option pairOperations run startEnsemble",
    types: `Check EnsembleOptions Event Operation Outcome Performed RunAnalysis RunOptions RunReport RunRequest Session Settle
      TestEnsemble Verdict Worker Workload`,
  },
};

/** A user's program. It explores a model, checks a history, and runs an ensemble. */
const program = `import { explore, linearizable, type Verdict } from "zabcheck/checkers";
import { createDockerCluster, EmbeddedCluster, type Cluster, type Fault } from "zabcheck/clusters";
import { HistoryBuilder, opaque, register, vocabulary, type Model, type SequentialSpecification } from "zabcheck/model";
import { readManifest, type Manifest } from "zabcheck/results";

interface Light {
  color: "red" | "green";
  changes: number;
}
const { action, invariant } = vocabulary<Light>();
const light: Model<Light> = {
  name: "light",
  parameters: {},
  identities: [],
  initial: [{ color: "red", changes: 0 }],
  actions: [
    action<[Light["color"]]>("Change", [["red"], ["green"]], (now, next, color) => {
      next.color = color;
      next.changes = Math.min(now.changes + 1, 3);
    }),
  ],
  invariants: [invariant("NeverThree", (now) => now.changes < 3)],
};
const { counterexample } = await explore(opaque(light), { workers: 1 });

const tickets: SequentialSpecification<number> = {
  name: "tickets",
  initial: 0,
  key: String,
  step: (given, call) => (call.result === undefined || call.result === given + 1 ? [given + 1] : []),
};
const { events } = new HistoryBuilder().invoke(0, "take").ok(0, 1).invoke(1, "take").ok(1, 1);
const verdicts: readonly Verdict[] = [linearizable(events, tickets), linearizable([], register())];

async function cutOff(cluster: Cluster, fault: Fault): Promise<string> {
  await cluster.start();
  const found = await cluster.connect({ server: cluster.servers[0]!, sessionTimeoutMs: 10_000 });
  if (!found.connected) return found.reason;
  const applied = await cluster.apply(fault);
  await applied.undo();
  const reply = await found.client.request({ op: "create", path: "/a", data: "", mode: "persistent" });
  await found.client.close();
  await cluster.stop();
  return reply.outcome;
}
const fault: Fault = { kind: "kill", servers: ["s2"] };
export const onRealServers = async () => cutOff(await createDockerCluster({ release: "3.9.5", servers: 3 }), fault);
export const manifest: (directory: string) => Manifest = readManifest;
type Poll = import("zabcheck/model/zab").Zab<{ type: "POLL" } | { type: "LENGTH"; length: number }>;
declare const { reply }: typeof import("zabcheck/model/zab");
export const report = (zab: Poll, at: import("zabcheck/model").Server) => reply(zab, at, { type: "LENGTH", length: 1 });
// @ts-expect-error: this is not an outcome; an unresolved type would let it pass
export const wrong: Verdict = { name: "x", verdict: "passed", detail: "" };

console.log(counterexample?.steps.length, ...verdicts.map(({ verdict }) => verdict));
console.log(await cutOff(new EmbeddedCluster({ seed: 1 }), fault));
`;

const execute = promisify(execFile);
const repository = fileURLToPath(new URL("../../..", import.meta.url));
let project = "";
beforeAll(async () => {
  // Whoever checks types installs `@types/node`, which is optional.
  const { withOptional } = await installed();
  project = mkdtempSync(join(tmpdir(), "zabcheck-user-"));
  symlinkSync(join(withOptional, "..", ".."), join(project, "node_modules"));
  const options = {
    target: "es2026",
    module: "nodenext",
    strict: true,
    skipLibCheck: false,
    types: [],
  };
  write("package.json", JSON.stringify({ name: "user", type: "module" }));
  write(
    "tsconfig.json",
    JSON.stringify({ compilerOptions: { ...options, outDir: "out" }, files: ["all.ts"] }),
  );
});
afterAll(() => rmSync(project, { recursive: true, force: true }));

const write = (file: string, text: string): void => writeFileSync(join(project, file), text);
const wordsOf = (text: string): readonly string[] => text.split(/\s+/);

test("each entry exports exactly the public names", () => {
  for (const [entry, { values, types }] of Object.entries(publicNames)) {
    const file = join(project, "node_modules", "zabcheck", "dist", entry, "public.d.ts");
    const text = readFileSync(file, "utf8");
    const exported = [...text.matchAll(/^export (?:type )?\{([^}]*)\}/gm)]
      .flatMap(([, names = ""]) => names.split(","))
      .map((name) => name.trim().replace(/^type /, ""))
      .filter((name) => name !== "");
    expect(exported.toSorted()).toEqual([...wordsOf(values), ...wordsOf(types)].toSorted());
    expect(text).not.toContain("export *");
  }
});

test("a program that uses the installed package compiles and runs", async () => {
  const lines = Object.entries(publicNames).map(([entry, { values, types }]) => {
    const names = [...wordsOf(values), ...wordsOf(types).map((name) => `type ${name}`)];
    return `import { ${names.map((name) => `${name} as ${entry.replace("/", "_")}_${name.replace("type ", "")}`).join(", ")} } from "zabcheck/${entry}";`;
  });
  write("all.ts", `import "./program.js";\n${lines.join("\n")}\n`);
  write("program.ts", program);
  const tsc = join(repository, "node_modules", ".bin", "tsc");
  const compiled = await execute(tsc, ["-p", "tsconfig.json"], { cwd: project }).catch(
    (error: unknown) => error,
  );
  expect(compiled).toMatchObject({ stdout: "" });
  const { stdout } = await execute(process.execPath, ["out/all.js"], { cwd: project });
  expect(stdout).toBe("3 violated holds\nanswered\n");
});

test("the examples in the documents run", async () => {
  const page = (name: string): string => readFileSync(join(repository, "docs", name), "utf8");
  const [model = ""] = /(?<=```js\n)[^]*?(?=```)/.exec(page("models.md")) ?? [];
  const [, file = "", words = ""] = /^\/\/ (\S+): zabcheck (.*)/.exec(model) ?? [];
  write(file, model);
  const zabcheck = join(project, "node_modules", ".bin", "zabcheck");
  const explored = await execute(zabcheck, words.split(" "), { cwd: project }).catch(
    (error: unknown) => error,
  );
  expect(explored).toMatchObject({ code: 1, stdout: expect.stringContaining("NothingLost") as string });
  const [library = ""] = /(?<=```ts\n)import \{ linearizable[^]*?(?=```)/.exec(page("library.md")) ?? [];
  write("library.js", library);
  const { stdout } = await execute(process.execPath, ["library.js"], { cwd: project });
  expect(stdout.trim()).toBe(/console\.log.*\/\/ (.*)/.exec(library)?.[1]);
});
