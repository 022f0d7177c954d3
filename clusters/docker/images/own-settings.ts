import { type Settings, parseSettings } from "../configuration/configuration.ts";
import type { Engine } from "../engine/engine.ts";
import { filesInImage } from "./local-images.ts";

/** What a user's image says about its server. */
export interface ImageSettings {
  /** Undefined if it has neither a zoo.cfg nor the variables from which the official image writes one. */
  readonly configuration: Settings | undefined;
  readonly jvmFlags: readonly string[];
}

/** The official image's variables. */
const variables: { readonly [variable: string]: string } = {
  ZOO_TICK_TIME: "tickTime",
  ZOO_INIT_LIMIT: "initLimit",
  ZOO_SYNC_LIMIT: "syncLimit",
  ZOO_AUTOPURGE_SNAPRETAINCOUNT: "autopurge.snapRetainCount",
  ZOO_AUTOPURGE_PURGEINTERVAL: "autopurge.purgeInterval",
  ZOO_ADMINSERVER_ENABLED: "admin.enableServer",
};

/**
 * Reads them without running the image. Throws InputError for a zoo.cfg that cannot be parsed, and
 * OperationError "docker".
 */
export async function settingsOfImage(engine: Engine, image: string): Promise<ImageSettings> {
  const { Config } = await engine.getImage(image).inspect();
  const environment = Config.Env ?? [];
  const zooCfg = (await filesInImage(engine, image, "/conf/zoo.cfg"))["conf/zoo.cfg"];
  const text = zooCfg?.toString() ?? zooCfgFromVariables(environment);
  return {
    configuration: text === undefined ? undefined : parseSettings(text, `${image}: /conf/zoo.cfg`),
    jvmFlags: jvmFlagsFromVariables(environment),
  };
}

/** The zoo.cfg that the official image's entry point would write; undefined if no variable has a setting. */
function zooCfgFromVariables(environment: readonly string[]): string | undefined {
  const settings = Object.entries(variables).flatMap(([variable, name]) =>
    wordsOf(variable, environment).map((value) => `${name}=${value}`),
  );
  const lines = [...settings, ...wordsOf("ZOO_CFG_EXTRA", environment)];
  if (lines.length === 0) return undefined;
  // A server needs these, and the entry point gives them these defaults. A later line overrides them.
  return ["tickTime=2000", "initLimit=5", "syncLimit=2", ...lines].join("\n");
}

/**
 * zabcheck replaces the variable JVMFLAGS, so the image's own value must be passed again. The server's script
 * still reads SERVER_JVMFLAGS, but zabcheck's -Xmx and -XX flags could contradict those. So such flags are
 * passed again too, and `jvmFlagsWith` puts them after zabcheck's.
 */
function jvmFlagsFromVariables(environment: readonly string[]): readonly string[] {
  const contestedFlags = wordsOf("SERVER_JVMFLAGS", environment).filter((flag) => /^-Xmx|^-XX:/.test(flag));
  return [...contestedFlags, ...wordsOf("JVMFLAGS", environment)];
}

/** A variable's value, split at white space. `environment` has lines such as "NAME=value". */
function wordsOf(variable: string, environment: readonly string[]): readonly string[] {
  const prefix = `${variable}=`;
  const line = environment.findLast((each) => each.startsWith(prefix));
  return line?.slice(prefix.length).match(/\S+/g) ?? [];
}
