import { tokenStorageKey } from "./data.ts";

/**
 * Moves the token of `zabcheck serve` from the address to the browser's storage, which is separate for each
 * port. So a copied link or a screenshot does not give it away. The server's refusal of such a link takes the
 * token from there (`site/access.ts`).
 */
export function storeToken(): void {
  try {
    localStorage.setItem(tokenStorageKey, location.pathname.replaceAll("/", ""));
  } catch {
    // The browser stores nothing, so a reload needs the token in the address.
    return;
  }
  history.replaceState(null, "", `/${location.hash}`);
  // Another tab has opened the address of a new server.
  addEventListener("storage", () => location.reload());
}
