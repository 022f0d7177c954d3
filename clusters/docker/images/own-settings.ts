import { type Settings, parseSettings } from "../configuration.ts";
import type { Engine } from "../engine.ts";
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
  const environment = new Map(
    (Config.Env ?? []).map((line) => [line.split("=")[0]!, line.slice(line.indexOf("=") + 1)]),
  );
  const words = (name: string): readonly string[] => environment.get(name)?.match(/\S+/g) ?? [];
  const lines = [
    ...Object.entries(variables).flatMap(([variable, name]) =>
      words(variable).map((value) => `${name}=${value}`),
    ),
    ...words("ZOO_CFG_EXTRA"),
  ];
  // A server needs these, and the official image's entry point gives them these defaults.
  const written =
    lines.length === 0 ? undefined : ["tickTime=2000", "initLimit=5", "syncLimit=2", ...lines].join("\n");
  const text = (await filesInImage(engine, image, "/conf/zoo.cfg"))["conf/zoo.cfg"]?.toString() ?? written;
  return {
    configuration: text === undefined ? undefined : parseSettings(text, `${image}: /conf/zoo.cfg`),
    // The server's script adds SERVER_JVMFLAGS itself. Those that ours would contradict are repeated after
    // ours.
    jvmFlags: [...words("SERVER_JVMFLAGS").filter((flag) => /^-Xmx|^-XX:/.test(flag)), ...words("JVMFLAGS")],
  };
}
