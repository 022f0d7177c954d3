import { InputError, messageTypes, type MessageType } from "../../model/index.ts";

/**
 * A rule for messages between servers. Absent parts match everything.
 *
 * `hold` keeps a message and all later ones of its stream until a later table lets it pass. `cut` resets the
 * connection instead of delivering the message. `drop` loses a single message. TCP never does that, so no finding may
 * depend on it.
 */
export interface MessageRule {
  readonly action: "hold" | "drop" | "cut" | "pass";
  /** Servers by number. */
  readonly from?: number;
  readonly to?: number;
  readonly types?: readonly MessageType[];
  /** Hexadecimal, without 0x. */
  readonly zxid?: string | undefined;
}

/** The table as `tools/quorum-messages.pl` reads it: the first rule that matches wins. Throws InputError for an unknown type. */
export function tableOfRules(id: number, rules: readonly MessageRule[]): string {
  const lines = rules.map(({ action, from, to, types, zxid }) => {
    const unknown = types?.find((type) => !messageTypes.includes(type));
    if (unknown !== undefined) {
      throw new InputError(
        `unknown message type '${String(unknown)}'`,
        `expected one of ${messageTypes.join(", ")}`,
      );
    }
    return [from ?? "*", to ?? "*", "*", types?.join(",") ?? "*", zxid ?? "*", action].join(" ");
  });
  return [`rules ${id}`, ...lines, "end", ""].join("\n");
}
