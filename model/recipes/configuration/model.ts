import {
  opaque,
  vacuous,
  vocabulary,
  withVariants,
  nameOf,
  type Breach,
  type BreachDescription,
  type Client,
  type IdentitySet,
  type Model,
  type ModelDefinition,
  type Now,
  type Parameters,
} from "../../specification/index.ts";
import type { Decisions } from "../decisions.ts";
import { commandsTakeEffect, withAnswers } from "../answers.ts";
import {
  exploration,
  furtherSearches,
  livenessBounds,
  integer,
  isQuiet,
  reductionOf,
  serviceBounds,
  serviceOf,
  serviceParameters,
  type Properties,
} from "../recipe.ts";
import {
  find,
  firstAndOthers,
  recipePresentation,
  tagOf,
  treeOf,
  type Participants,
  type ServiceState,
} from "../service/index.ts";
import { changed, clientShape } from "../variant.ts";
import {
  noVersion,
  readerDecisions,
  writerDecisions,
  type ConfigurationVariant,
  type ReaderState,
  type WriterState,
} from "./decisions.ts";
import { variants } from "./variants.ts";

/*
 * The model of a configuration in one znode. The first client writes it. The others read it with a watch,
 * and read it again when the watch fires. A reader is "settled" between two reads. The znode's version stands
 * for its value: 0 after the creation, and `noVersion` before.
 */

type Configuration = ServiceState<ReaderState | WriterState>;
const { invariant, witness } = vocabulary<Configuration>();

const parent = "/configuration";
const path = `${parent}/current`;

/** The version that a reader has last read; undefined before its first read, and while it reads again. */
function versionAt(now: Now<Configuration>, reader: Client): number | undefined {
  const state = now.client[reader];
  return state.phase === "settled" ? state.version : undefined;
}

function lastVersion(now: Now<Configuration>): number {
  return find(now.tree, path)?.version ?? noVersion;
}

function lastData(now: Now<Configuration>): string {
  return find(now.tree, path)?.data ?? "";
}

function finding({ property, parameters: [reader], now }: Breach<Now<Configuration>>): BreachDescription {
  if (property === "WriteIsStored")
    return { sentence: "The writer has finished, but the znode lacks its value" };
  const name = nameOf(reader as Client);
  const version = versionAt(now, reader as Client);
  const about = (problem: string): BreachDescription => ({ sentence: `${name} ${problem}`, marked: [name] });
  if (version === undefined) return about("waits for a value, but has sent no request");
  if (version === lastVersion(now)) return about("has other data than the znode");
  const cached = version === noVersion ? "no value" : `version ${version}`;
  return about(`has ${cached}, and will never hear of version ${lastVersion(now)}`);
}

function build(parameters: Parameters, variant: ConfigurationVariant): Model<unknown> {
  const { initial, actions } = serviceOf(parameters);
  const bounds = serviceBounds(parameters);
  const { first: writer, others: readers, all } = firstAndOthers(bounds);
  const reading = changed(readerDecisions(path), variant.reader);
  const writing = changed(writerDecisions(path), variant.writer);
  const participants: Participants<ReaderState | WriterState> = {
    all,
    decisions: (client) => (client === writer ? writing : reading) as Decisions<ReaderState | WriterState>,
    begins: { commands: ["write"], times: Number(parameters["updates"]) },
    // A settled reader sends no requests, so it can keep its value without noticing an expiry.
    believes: ({ phase }) => phase === "settled",
  };
  const model: Model<Configuration> = {
    name: "configuration",
    parameters,
    reduction: reductionOf(parameters),
    recipe: { participants },
    identities: [readers],
    initial: [initial(treeOf(parent), participants)],
    actions: actions(participants, bounds),
    ...properties(writer, readers),
    presentation: {
      ...recipePresentation("Configuration", "sc_outOfTheBox"),
      finding,
    },
  };
  return opaque(withAnswers(model, participants, ["writing", "creating", "unread", "reading", "looking"]));
}

function properties(writer: Client, readers: IdentitySet<Client>): Properties<Configuration> {
  return {
    invariants: [
      // Once a reader `isQuiet`, no notification is left to reach it, so an old value would stay forever.
      invariant(
        {
          name: "LastValueSeen",
          meaning: "A reader has the latest value as soon as no message is in flight to it.",
        },
        readers.members.map((reader) => [reader] as const),
        (now, reader) => {
          const state = now.client[reader];
          if (state.phase === "unread" || !isQuiet(now, reader)) return vacuous;
          return (
            state.phase === "settled" && state.version === lastVersion(now) && state.data === lastData(now)
          );
        },
      ),
      invariant(
        { name: "WriteIsStored", meaning: "When the writer has finished, the znode has its value." },
        (now) =>
          now.client[writer].phase !== "idle" || now.begun[writer] === 0
            ? vacuous
            : lastData(now) === tagOf(writer, now.begun[writer]),
      ),
    ],
    stepProperties: [commandsTakeEffect()],
    witnesses: [
      witness({ name: "AnUpdateIsSeen", meaning: "A reader sees an update." }, (now) =>
        readers.members.some((reader) => (versionAt(now, reader) ?? 0) > 0),
      ),
      witness({ name: "ACreationIsSeen", meaning: "A reader sees the first value." }, (now) =>
        readers.members.some((reader) => versionAt(now, reader) === 0),
      ),
      // `Infinity` keeps a reader that is not settled from counting as behind.
      witness(
        { name: "AReaderIsBehind", meaning: "A reader still has an old value.", isOptional: true },
        (now) => readers.members.some((reader) => (versionAt(now, reader) ?? Infinity) < lastVersion(now)),
      ),
    ],
  };
}

/** Readers of a configuration eventually see its last value. */
export const configurationModel: ModelDefinition = {
  kind: "model",
  name: "configuration",
  summary: "configuration in a znode that readers watch: no update is missed forever",
  source: "Hunt et al., USENIX ATC 2010, §2.4",
  parameters: {
    ...serviceParameters({ clients: 3, expiries: 1, losses: 1 }),
    updates: integer("how often it is written, the creation included", {
      default: 2,
      minimum: 0,
      maximum: 9,
    }),
  },
  exploration,
  furtherSearches,
  bounds: livenessBounds,
  ...withVariants(variants, { reader: { parts: clientShape }, writer: { parts: clientShape } }, build),
};
