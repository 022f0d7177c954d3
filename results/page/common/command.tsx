import type { ComponentChild } from "preact";
import { useState } from "preact/hooks";
import { Data } from "./text.tsx";

/** A command, with a button that copies it. */
export function CommandLine({ command }: { readonly command: string }): ComponentChild {
  return (
    <div class="command">
      <pre>
        {/* A line does not end within an option. */}
        {command.split(/(?<= )/).map((word, index) => (
          <Data key={index} text={word} max={4000} />
        ))}
      </pre>
      <CopyButton text={() => command}>Copy</CopyButton>
    </div>
  );
}

/** Copies text that is generated on demand. */
export function CopyButton({
  text,
  children,
}: {
  readonly text: () => string;
  readonly children: ComponentChild;
}): ComponentChild {
  const [status, setStatus] = useState("");
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(text());
      setStatus("copied");
    } catch {
      setStatus("The browser denies access to the clipboard: select the text and copy it.");
    }
  };
  return (
    <span class="copy">
      <button type="button" onClick={() => void copy()}>
        {children}
      </button>
      <span role="status">{status}</span>
    </span>
  );
}
