import type { ComponentChild } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Problem } from "./problem.tsx";
import { store } from "./store.ts";
import { withoutOverlap } from "./without-overlap.ts";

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
  // A load counts unless a later one has finished. Waiting for the latest would show nothing while the
  // entry changes faster than the server responds.
  const loads = useRef({ begun: 0, shown: 0 }).current;
  useEffect(() => {
    const reload = async (onFailure: "show the error" | "keep the value"): Promise<void> => {
      const thisLoad = ++loads.begun;
      try {
        const value = await load();
        if (thisLoad < loads.shown) return;
        loads.shown = thisLoad;
        setLoaded({ state: "loaded", value });
      } catch (error) {
        if (thisLoad !== loads.begun) return;
        loads.shown = thisLoad;
        setLoaded((old) =>
          onFailure === "keep the value" && old.state === "loaded" ? old : { state: "failed", error },
        );
      }
    };
    void reload("show the error");
    if (followedId === undefined) return undefined;
    let isFollowing = true;
    const update = withoutOverlap(async () => (isFollowing ? reload("keep the value") : undefined));
    const unfollow = store.follow(followedId, () => void update());
    return () => {
      isFollowing = false;
      unfollow();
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
