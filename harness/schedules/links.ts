import { type Link, type MessageEvent, type ServerName, serverName } from "../../model/index.ts";

/** True if the message travels on one of these links. */
export function isSentOn(links: readonly Link[], event: MessageEvent): boolean {
  return links.some(([from, to]) => from === serverName(event.from) && to === serverName(event.to));
}

/** Both directions between some servers and all others. */
export function linksAcross(side: readonly ServerName[], servers: readonly ServerName[]): readonly Link[] {
  const other = servers.filter((server) => !side.includes(server));
  return side.flatMap((a) =>
    other.flatMap((b): readonly Link[] => [
      [a, b],
      [b, a],
    ]),
  );
}

/** Every link from one of the first servers to one of the others. */
export function linksBetween(from: readonly ServerName[], to: readonly ServerName[]): readonly Link[] {
  return from.flatMap((sender) =>
    to.filter((receiver) => receiver !== sender).map((receiver): Link => [sender, receiver]),
  );
}
