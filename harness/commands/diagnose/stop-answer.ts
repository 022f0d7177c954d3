import { type CanStop, type Diagnosis, hostOf } from "../../../checkers/index.ts";
import { InputError } from "../../../model/index.ts";

/** What `--stop` has asked. */
export interface StopAnswer {
  readonly outcome: "holds" | "violated" | "unknown";
  readonly sentence: string;
}

/** The server is named as in the table, by its host, or by its myid. Throws InputError unless that is one server. */
export function answerAbout(wanted: string, diagnosis: Diagnosis): StopAnswer {
  const { name, canStop } = findServer(wanted, diagnosis);
  if (canStop === "yes")
    return { outcome: "holds", sentence: `${name} can be stopped without losing the quorum` };
  if (canStop === "no")
    return { outcome: "violated", sentence: `the ensemble would have no quorum without ${name}` };
  return { outcome: "unknown", sentence: `the responses do not show whether ${name} can be stopped` };
}

function findServer(
  wanted: string,
  { overview, stopping }: Diagnosis,
): { readonly name: string; readonly canStop: CanStop | undefined } {
  const exact = overview.filter(({ name }) => name === wanted);
  const found = exact.length > 0 ? exact : overview.filter(({ name }) => hostOf(name) === wanted);
  if (found.length === 0 && /^\d+$/.test(wanted)) {
    // While the servers do not serve, nobody names an id. A script then waits, so that is no error.
    const id = Number(wanted);
    const given = overview.filter((server) => server.id === id);
    const member = stopping?.members.find((each) => each.id === id);
    if (given.length > 0) found.push(given[0]!);
    else if (member !== undefined || !stopping?.members.length)
      return { name: `server.${id}`, canStop: member?.canStop };
  }

  const byId = overview.find(({ id }) => String(id) === wanted);
  if (byId !== undefined && found.some(({ id }) => id !== byId.id))
    throw new InputError(
      `--stop ${wanted}: this is the name of one server, and the myid of ${byId.name}`,
      "give the servers names that are no numbers",
    );

  const distinct = new Set(found.map(({ name, id }) => id ?? name));
  if (distinct.size !== 1)
    throw new InputError(
      `--stop ${wanted}: ${found.length === 0 ? "no server has" : "several servers have"} this name`,
      `the servers are ${overview.map(({ name }) => name).join(", ")}`,
    );
  const { name } = found[0]!;
  return { name, canStop: stopping?.servers.find((server) => server.name === name)?.canStop };
}

/** An answer is about one server alone, so a second --stop must not replace the first in silence. */
export function parseServerToStop(server: string, previous: string | undefined): string {
  if (previous !== undefined)
    throw new InputError("--stop is given twice", "stop one server, and then ask again for the next");
  return server;
}
