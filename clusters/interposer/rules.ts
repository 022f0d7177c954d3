import { InputError, messageTypes, type MessageType } from "../../model/index.ts";

/**
 * A rule for messages between servers. Absent parts match everything.
 *
 * `hold` keeps a message and all later ones of its stream until a later table lets it pass. `cut` resets the
 * connection instead of delivering the message. `drop` loses a single message. TCP never does that, so no
 * finding may depend on it.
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

/** Throws InputError for an unknown type of message. */
export function checkRules(rules: readonly MessageRule[]): void {
  const unknown = rules.flatMap(({ types = [] }) => types).find((type) => !messageTypes.includes(type));
  if (unknown !== undefined)
    throw new InputError(
      `unknown message type '${String(unknown)}'`,
      `expected one of ${messageTypes.join(", ")}`,
    );
}

/**
 * The action of the first rule that matches. Without a message, only a rule for every message of the
 * direction matches.
 */
export function actionFor(
  rules: readonly MessageRule[],
  direction: { readonly from: number; readonly to: number },
  message?: { readonly type: MessageType; readonly zxid: string },
): MessageRule["action"] {
  const matches = ({
    from = direction.from,
    to = direction.to,
    types,
    zxid = message?.zxid,
  }: MessageRule): boolean =>
    from === direction.from &&
    to === direction.to &&
    zxid === message?.zxid &&
    (types === undefined || types.some((type) => type === message?.type));
  return rules.find(matches)?.action ?? "pass";
}
