import { useEffect, useState } from "preact/hooks";
import { hrefOf } from "./data.ts";

/** Where the reader is: `#/<view>/<path>?<parameters>`. A link to it shows the same view. */
export interface Address {
  /** The first segment; "" for the list of everything. */
  readonly view: string;
  /** The rest, decoded: an entry's id, or the name of a model. */
  readonly path: string;
  readonly parameters: URLSearchParams;
}

export function parseRoute(hash: string): Address {
  // "#/run/lock/latest?tab=files" gives "run/lock/latest" and "tab=files".
  const [, where = "", query = ""] = /^#?\/?([^?]*)(?:\?([^]*))?$/.exec(hash) ?? [];
  const [view = "", ...path] = where.split("/").map(decode);
  return { view, path: path.join("/"), parameters: new URLSearchParams(query) };
}

/** The route, which changes with the address. */
export function useRoute(): Address {
  const [route, setRoute] = useState(() => parseRoute(location.hash));
  useEffect(() => {
    const read = (): void => setRoute(parseRoute(location.hash));
    addEventListener("hashchange", read);
    return () => removeEventListener("hashchange", read);
  }, []);
  return route;
}

/**
 * Changes parameters of the address, so that a link shares the current view. Undefined removes a parameter.
 * By default the browser's back button skips the change; with `asNewPage` it returns to the previous state.
 */
export function setParameters(
  change: { readonly [name: string]: string | number | undefined },
  { asNewPage = false }: { readonly asNewPage?: boolean } = {},
): void {
  const { view, path, parameters } = parseRoute(location.hash);
  const all: { [name: string]: string | number | undefined } = {
    ...Object.fromEntries(parameters),
    ...change,
  };
  const href = hrefOf(view, path, all);
  if (href === location.hash) return;
  if (asNewPage) {
    location.hash = href;
    return;
  }
  history.replaceState(null, "", href);
  dispatchEvent(new HashChangeEvent("hashchange"));
}

/** A segment with an invalid encoding stays as it is. */
function decode(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}
