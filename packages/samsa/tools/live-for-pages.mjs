/**
 * Bundles `samsa/live` and `samsa/react` as ES modules for bundlers and edge runtimes. `live-client.js` lacks the
 * handler and the code for builders, so it is the file for pages without a bundler.
 */
import { join } from "node:path";
import { rolldown } from "rolldown";
import { library } from "./library.mjs";

const client = "\0live-client";
const clientCode = `export { connectLive, connectSql, LiveError, sql } from ${JSON.stringify(library.live)};`;
/** @type {import("rolldown").Plugin} */
const clientEntry = {
  name: "live-client",
  resolveId: (id) => (id === client ? id : null),
  load: (id) => (id === client ? clientCode : null),
};

const withoutBuiltQueries = `export function createBuiltQuery() { throw new TypeError("A query that is no template needs live.js."); }`;
/** @type {import("rolldown").Plugin} */
const withoutBuilders = {
  name: "without-builders",
  load: (id) => (id.endsWith("built-query.ts") ? withoutBuiltQueries : null),
};

/** @param {string} outdir */
export async function buildLiveForPages(outdir) {
  for (const [name, input] of Object.entries({ live: library.live, "live-client": client, react: library.react })) {
    // Its output is 3 % smaller than that of esbuild.
    const bundle = await rolldown({
      input,
      external: ["react"],
      plugins: input === client ? [clientEntry, withoutBuilders] : [],
      transform: { target: "es2022" },
    });
    await bundle.write({ file: join(outdir, `${name}.js`), minify: true, comments: false });
    await bundle.close();
  }
}
