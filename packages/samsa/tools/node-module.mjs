/**
 * Provides `node:module` without an import that bundlers see: webpack warns about each `createRequire` with a computed
 * path. Bun has neither `findPackageJSON` nor `registerHooks`.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";

const module = process.getBuiltinModule("node:module");
export const { createRequire, findPackageJSON = findInNodeModules, registerHooks } = module;
export default module;

/** @param {string} name @param {URL} base */
function findInNodeModules(name, base) {
  const folders = createRequire(base).resolve.paths(name) ?? [];
  return folders.map((folder) => join(folder, name, "package.json")).find((path) => existsSync(path));
}
