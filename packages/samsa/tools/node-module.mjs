/**
 * Provides `node:module` without an import that bundlers see: webpack warns about each `createRequire` with a computed
 * path. An outdated Node lacks `getBuiltinModule`, and must get far enough to print that it is too old.
 */
const module = process.getBuiltinModule?.("node:module") ?? {};
export const { createRequire, findPackageJSON, registerHooks } = module;
export default module;
