import { asIssue, shortId } from "../defects/index.ts";
import { InputError } from "../errors.ts";
import {
  opaque,
  type Model,
  type ModelDefinition,
  type Parameters,
  type Value,
} from "../specification/index.ts";
import { codeOf, type Code, modelledDefects, isVouchedFor, patches } from "./code.ts";
import { constantsOf, type Bounds } from "./constants.ts";
import { faults } from "./faults.ts";
import { broadcast } from "./follower.ts";
import { leading } from "./leader.ts";
import { synchronization } from "./learner.ts";
import { describePacket, type Packet } from "./packets.ts";
import { explanation, finding } from "./findings.ts";
import { parameterDeclarations } from "./parameters.ts";
import { picture } from "./picture.ts";
import { invariants, recoverables, witnesses } from "./properties.ts";
import { election } from "./quorum-peer.ts";
import { sessions } from "./sessions.ts";
import { snapshots } from "./snapshot-thread.ts";
import { sources } from "./sources.ts";
import { init, type ZooKeeper } from "./state.ts";
import { voting, withInitialVotes, withinRounds } from "./votes.ts";
import { describeStep } from "./words.ts";

/**
 * ZooKeeper's servers as their Java code implements them, by release. Files and functions are named after the
 * classes and methods that they mirror.
 *
 * Not part of the model: the end of sessions, watches, observers that follow a follower, reconfiguration, and
 * the end of an epoch's 32 bits.
 */
export const zookeeperModel: ModelDefinition = {
  kind: "model",
  name: "zookeeper",
  summary: "ZooKeeper's servers as implemented, by release: disk, memory and threads apart",
  source: "apache/zookeeper, the sources of each release",
  parameters: parameterDeclarations,
  exploration: { symmetry: true },
  // The defects that the chosen releases have, each with the parameters that fix it. A violation is blamed on
  // those without which it does not happen.
  defects(parameters) {
    const choice = choiceOf(parameters);
    return modelledDefects
      .filter(({ id }) => choice.codes.some((code) => !code.fixed(id)))
      .map((defect) => ({ ...asIssue(defect), patched: withFix(parameters, choice, defect.id) }));
  },
  refusal({ release, upgradeTo, rounds }) {
    const releases = [release, upgradeTo].map(String).filter((each) => each !== "none");
    const unvouched = releases.find((each) => !isVouchedFor(each, rounds !== 0));
    return (
      unvouched && `the model of ${unvouched} differs from its code in known ways, which docs/limits.md lists`
    );
  },
  build(parameters) {
    const [code, upgradedCode] = choiceOf(parameters).codes;
    // `parameterDeclarations` declares each field of `Bounds` under the same name.
    const constants = constantsOf(parameters as unknown as Bounds, code, upgradedCode);
    // With rounds, servers exchange votes (votes.ts). Without them, a leader is elected in one step.
    const withRounds = constants.bounds.rounds > 0;
    if (withRounds && constants.bounds.observers > 0)
      throw new InputError("--rounds with --observers", "only servers that vote can elect by votes");
    const model: Model<ZooKeeper> = {
      name: "zookeeper",
      parameters,
      identities: [constants.servers],
      initial: [withRounds ? withInitialVotes(constants, init(constants)) : init(constants)],
      ...(withRounds ? { constraint: (now) => withinRounds(constants, now) } : {}),
      actions: [
        ...(withRounds ? voting(constants) : []),
        ...election(constants),
        ...synchronization(constants),
        ...leading(constants),
        ...broadcast(constants),
        ...(constants.bounds.connections > 0 ? sessions(constants) : []),
        ...snapshots(constants),
        ...faults(constants),
      ],
      invariants: invariants(constants),
      witnesses: witnesses(constants),
      recoverable: recoverables(constants),
      ghosts: ["acknowledged", "read"],
      presentation: {
        channel: "msgs",
        message: (message: Value) => describePacket(message as unknown as Packet),
        step: describeStep,
        explanation,
        picture,
        finding,
        sources,
      },
    };
    return opaque(model);
  },
};

interface CodeChoice {
  /** What the servers run, and what they are upgraded to. */
  readonly codes: readonly [Code] | readonly [Code, Code];
  /** The ids of the defects whose fixes are added to the release (`--with`), or taken out (`--without`). */
  readonly added: readonly string[];
  readonly removed: readonly string[];
}

/** The parameters with which this defect is fixed too. */
function withFix(parameters: Parameters, { added, removed }: CodeChoice, id: string): Parameters {
  const asList = (ids: readonly string[]): string => ids.map(shortId).join(",");
  if (removed.includes(id)) return { ...parameters, without: asList(removed.filter((each) => each !== id)) };
  return { ...parameters, with: asList([...added, id]) };
}

/** Throws InputError for fixes that do not fit the release. */
function choiceOf(parameters: Parameters): CodeChoice {
  // A list is a text of short ids with commas between them. This gives the full ids of its defects.
  const idsIn = (list: unknown): readonly string[] =>
    modelledDefects.map(({ id }) => id).filter((id) => String(list).split(",").includes(shortId(id)));
  const { release, upgradeTo } = parameters;
  const addsAll = String(parameters["with"]).split(",").includes("all");
  // `--with all` stands for every fix that the release lacks.
  const added = idsIn(addsAll ? patches(String(release)) : parameters["with"]);
  const removed = idsIn(parameters["without"]);
  const code = codeOf(String(release), added, removed);
  if (upgradeTo === "none") return { codes: [code], added, removed };
  // The newer release gets the same changes, except those that it does not need.
  const upgradeHasFix = (id: string): boolean => codeOf(String(upgradeTo)).fixed(id);
  const upgradedCode = codeOf(
    String(upgradeTo),
    added.filter((id) => !upgradeHasFix(id)),
    removed.filter(upgradeHasFix),
  );
  return { codes: [code, upgradedCode], added, removed };
}
