import { useEffect, useRef } from "preact/hooks";

/**
 * Keys of a view: "ArrowLeft", "Home", "f". They do nothing while the reader types text, moves a slider or
 * holds Ctrl, Alt or Meta. Shift is part of the name: "Shift+ArrowLeft". A handler that returns false leaves
 * the key to the browser.
 */
export function useKeys(keys: { readonly [key: string]: () => unknown }): void {
  const latest = useRef(keys);
  latest.current = keys;
  useEffect(() => {
    const press = (event: KeyboardEvent): void => {
      if (event.ctrlKey || event.altKey || event.metaKey || isTyping(event.target)) return;
      const isNamed = event.key.length > 1;
      const action = latest.current[isNamed && event.shiftKey ? `Shift+${event.key}` : event.key];
      if (action !== undefined && action() !== false) event.preventDefault();
    };
    addEventListener("keydown", press);
    return () => removeEventListener("keydown", press);
  }, []);
}

function isTyping(target: EventTarget | null): boolean {
  return target instanceof Element && target.closest("input, textarea, select, [contenteditable]") !== null;
}
