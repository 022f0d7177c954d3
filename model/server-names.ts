/** "s1", "s2", ..., as in the models. */
export type ServerName = string;

/** The name of the server at a position in its ensemble, from 1. The position need not be its myid. */
export function serverName(position: number): ServerName {
  return `s${position}`;
}

/** The inverse of `serverName`. */
export function positionOf(server: ServerName): number {
  return Number(/\d+$/.exec(server)?.[0]);
}
