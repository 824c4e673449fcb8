/** Bundles `samsa/live` as one ES module that imports nothing, for web pages and edge runtimes, and `samsa/react`. */
import { join } from "node:path";
import { rolldown } from "rolldown";
import { library } from "./library.mjs";

/** @param {string} outdir */
export async function buildLiveForPages(outdir) {
  for (const name of /** @type {const} */ (["live", "react"])) {
    // Its output is 3 % smaller than that of esbuild.
    const bundle = await rolldown({ input: library[name], external: ["react"], transform: { target: "es2022" } });
    await bundle.write({ file: join(outdir, `${name}.js`), minify: true, comments: false });
    await bundle.close();
  }
}
