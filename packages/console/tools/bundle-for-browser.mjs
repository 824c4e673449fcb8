/**
 * Bundles sources that use Samsa's packages into one browser script. Substitutes replace the few Node modules that the
 * packages import. The build fails if another Node module is left.
 */
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

/** @typedef {Awaited<ReturnType<typeof bundleForBrowser>>} BrowserBundle */

/** @param {string} path */
const source = (path) => fileURLToPath(new URL(`../../${path}.ts`, import.meta.url));
const root = fileURLToPath(new URL("../../..", import.meta.url));

/**
 * @param {string} entry
 * @param {import("esbuild").BuildOptions} [options]
 */
export async function bundleForBrowser(entry, options = {}) {
  const { outputFiles, metafile } = await build({
    entryPoints: [entry],
    absWorkingDir: root,
    bundle: true,
    format: "iife",
    platform: "browser",
    target: "es2024",
    conditions: ["browser"],
    mainFields: ["browser", "module", "main"],
    alias: {
      "node:assert": source("env/src/page/node/assert"),
      "node:crypto": source("console/src/engine/node-twins/crypto"),
      "node:diagnostics_channel": source("env/src/page/node/diagnostics-channel"),
    },
    // State stores, key stores and signatures are loaded on demand, which never happens in a page. An ES module would
    // import them immediately.
    external: ["lmdb", "jks-js", "node-forge", "jose"],
    inject: [source("env/src/page/node/buffer")],
    logLevel: "silent",
    ...options,
    write: false,
    metafile: true,
  });
  return { script: outputFiles[0]?.text ?? "", inputs: Object.keys(metafile.inputs) };
}
