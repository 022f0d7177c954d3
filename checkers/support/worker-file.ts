/**
 * The compiled file of a worker thread, given its path from the calling module. Tests may run that module's
 * source. Their workers come from the build in `dist`.
 */
export function workerFile(path: string, caller: string): URL {
  const file = new URL(path, caller);
  if (!caller.endsWith(".ts")) return file;
  const root = new URL("../../", import.meta.url).href;
  return new URL(`dist/${file.href.slice(root.length)}`, root);
}
