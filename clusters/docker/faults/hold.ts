import { redirection } from "../../interposer/redirection.ts";
import { tryOut } from "../try-out.ts";
import type { FaultEntry, TrialEnvironment } from "./effect.ts";
import { followFaults } from "./message-rules.ts";
import { probeTable } from "./packets.ts";

/** The interposer beside the receiver holds messages of certain types. */
export const hold: FaultEntry = {
  how: "a process beside each server passes on what the others send it, and keeps single messages",
  // If zabcheck dies, the interposer lets everything pass.
  mechanisms: [],
  needs: "messages",
  probe: async (place) => (await probeTable(place, redirection)) ?? (await probeNode(place)),
  strike: followFaults,
  mend: followFaults,
};

async function probeNode({ engine, labels, sideImage }: TrialEnvironment): Promise<string | undefined> {
  const { code } = await tryOut(engine, labels, {
    image: sideImage,
    script: "command -v node",
    host: {},
    env: [],
  });
  return code === 0
    ? undefined
    : `the image ${sideImage} has no Node.js: \`zabcheck docker image\` as root makes one that has`;
}
