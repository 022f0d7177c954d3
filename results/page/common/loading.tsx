import type { ComponentChild } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Problem } from "./problem.tsx";
import { store } from "./store.ts";

/** Something that is being loaded, was loaded, or could not be. */
export type Loaded<T> =
  | { readonly state: "loading" }
  | { readonly state: "loaded"; readonly value: T }
  | { readonly state: "failed"; readonly error: unknown };

/**
 * Loads something once, and again when one of `inputs` changes. `followedId` is an entry's id, or `indexId`.
 * With it, the hook also reloads when that part of the store changes. The old value stays until the new one
 * arrives, even if such an update fails.
 */
export function useLoaded<T>(
  load: () => Promise<T>,
  inputs: readonly unknown[],
  followedId?: string,
): Loaded<T> {
  const [loaded, setLoaded] = useState<Loaded<T>>({ state: "loading" });
  // Loads can finish out of order. Only the result of the latest one counts.
  const latestLoad = useRef(0);
  useEffect(() => {
    const reload = async (onFailure: "show the error" | "keep the value"): Promise<void> => {
      const thisLoad = ++latestLoad.current;
      try {
        const value = await load();
        if (thisLoad === latestLoad.current) setLoaded({ state: "loaded", value });
      } catch (error) {
        if (thisLoad !== latestLoad.current) return;
        setLoaded((old) =>
          onFailure === "keep the value" && old.state === "loaded" ? old : { state: "failed", error },
        );
      }
    };
    void reload("show the error");
    const unfollow =
      followedId === undefined ? undefined : store.follow(followedId, () => void reload("keep the value"));
    return () => {
      latestLoad.current++;
      unfollow?.();
    };
  }, [...inputs, followedId]);
  return loaded;
}

/** Shows the loaded value, a loading message, or the reason why loading failed. */
export function Show<T>({
  loaded,
  what,
  children,
}: {
  readonly loaded: Loaded<T>;
  /** "the history", for the loading and error messages. */
  readonly what: string;
  readonly children: (value: T) => ComponentChild;
}): ComponentChild {
  switch (loaded.state) {
    case "loading":
      return (
        <p class="loading" role="status">
          Loading {what} …
        </p>
      );
    case "failed":
      return <Problem title={`Cannot show ${what}.`} error={loaded.error} />;
    case "loaded":
      return children(loaded.value);
  }
}
