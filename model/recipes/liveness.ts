import { vocabulary, type Action, type Client, type Fairness } from "../specification/index.ts";

/**
 * Steps that no client or server puts off forever: servers answer and notify, clients reconnect, and a client
 * gives back what it holds. `releaseCommands` lists the commands that give something back. No client has to
 * begin anything.
 */
export function fairness<State>(
  actions: readonly Action<State>[],
  releaseCommands: readonly string[],
): readonly Fairness[] {
  const { weakFairness } = vocabulary<State>();
  return actions
    .filter(({ fault }) => fault !== true)
    .map((action) =>
      weakFairness([action], (client: Client, command: string | number) => {
        const isOptional = action.name === "Command" && !releaseCommands.includes(String(command));
        // Each client gets its own guarantee of fairness, and an optional step gets none.
        return isOptional ? undefined : client;
      }),
    );
}
