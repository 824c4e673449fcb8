/** Bundles `samsa/live` as one ES module that imports nothing, for web pages and edge runtimes. */
import { join } from "node:path";
import { build } from "esbuild";
import { library } from "./library.mjs";

/** @param {string} outdir */
export async function buildLiveForPages(outdir) {
  const outfile = join(outdir, "live.js");
  await build({ entryPoints: [library.live], outfile, bundle: true, minify: true, format: "esm", target: "es2022" });
}
