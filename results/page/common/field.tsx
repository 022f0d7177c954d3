import type { ComponentChild, InputHTMLAttributes } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

type FieldProps = Pick<InputHTMLAttributes, "class" | "min" | "max" | "pattern" | "required"> & {
  readonly type: "text" | "number";
  readonly value: string;
  /** Gets a valid text, on Enter or when the focus leaves. */
  readonly commit: (text: string) => void;
};

/** An input that keeps what is being typed. With a `value` of its own, each render would overwrite that. */
export function Field({ value, commit, ...attributes }: FieldProps): ComponentChild {
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => void (input.current!.value = value), [value]);
  return (
    <input
      {...(attributes as InputHTMLAttributes)}
      ref={input}
      onChange={({ currentTarget }) => currentTarget.reportValidity() && commit(currentTarget.value)}
    />
  );
}
