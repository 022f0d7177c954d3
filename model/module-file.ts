/**
 * The file of one of our modules, for Node to load in a thread, a process or a user's bundle. The path leads
 * from the calling module, and has no extension: tests may run the sources instead of the build.
 */
export function moduleFile(path: string, caller: string): URL {
  return new URL(path + (caller.endsWith(".ts") ? ".ts" : ".js"), caller);
}
