/**
 * Bundles the client for web pages: ES modules that need nothing of Node. What a page does not use is in files of its
 * own, which are loaded when they are first needed.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { rolldown } from "rolldown";
import { root } from "./bundling.mjs";
import { library } from "./library.mjs";
import { licencesOf } from "./licences.mjs";

/** @param {string} name */
const twin = (name) => join(root, "packages/env/src/page/node", `${name}.ts`);

/**
 * A client only writes requests and only reads responses, so the other half of each codec is left out.
 * @type {import("rolldown").Plugin}
 */
const oneWayCodecs = {
  name: "one-way-codecs",
  transform: {
    filter: { id: /[\\/]messages[\\/][a-z0-9-]+-(?:request|response)\.ts$/ },
    handler(source, path) {
      const unused = path.endsWith("-request.ts") ? /^ {2}read: \w+,\n/m : /^ {2}write: \w+,\n/m;
      return source.replace(unused, "");
    },
  },
};

const apiKeysSource = readFileSync(join(root, "packages/protocol/src/generated/api-keys.ts"), "utf8");

/**
 * Replaces `apiKey.FETCH` by its number, so that the table of all names is left out.
 * @type {import("rolldown").Plugin}
 */
const inlineApiKeys = {
  name: "inline-api-keys",
  transform: {
    filter: { id: /\.ts$/, code: /\bapiKey\.[A-Z]/ },
    handler: (source) =>
      source.replaceAll(
        /(?<![.\w])apiKey\.([A-Z_]+)\b/g,
        (found, name) => new RegExp(`^ {2}${name}: (\\d+),`, "m").exec(apiKeysSource)?.[1] ?? found,
      ),
  },
};

/**
 * The error codes count from -1, so their names are enough. A table with a gap stays as it is.
 * @type {import("rolldown").Plugin}
 */
const countedErrorCodes = {
  name: "counted-error-codes",
  transform: {
    filter: { id: /[\\/]generated[\\/]errors\.ts$/ },
    handler: (source) =>
      source.replace(/(?<=export const errorCode = )\{[^}]*\}(?: as const)?/, (table) => {
        const rows = [...table.matchAll(/(\w+): (-?\d+),/g)];
        if (rows.some(([, , code], index) => Number(code) !== index - 1)) return table;
        const names = rows.map(([, name]) => name).join(" ");
        return `Object.fromEntries("${names}".split(" ").map((name, index) => [name, index - 1]))`;
      }),
  },
};

/**
 * Each file gets its own copy of the descriptions of calls, without those that it does not use. They would otherwise be
 * loaded all together. Flags that are false are left out.
 * @type {import("rolldown").Plugin}
 */
const ownCallShapes = {
  name: "own-call-shapes",
  resolveId: {
    filter: { id: /\/generated\/calls\.ts$/ },
    handler: (_, importer = "") => ({
      id: `${join(root, "packages/client/src/generated/calls.ts")}?for=${basename(importer)}`,
      moduleSideEffects: false,
    }),
  },
  load: {
    filter: { id: /calls\.ts\?for=/ },
    handler: (id) => ({
      code: readFileSync(id.slice(0, id.indexOf("?")), "utf8").replaceAll(/,"is(?:Optional|Promise)":false/g, ""),
      moduleType: "ts",
    }),
  },
};

/**
 * Writes `client.js` and what it loads later into the directory, with the licences of the libraries in it.
 * @param {string} outdir
 */
export async function buildClientForPages(outdir) {
  const bundle = await rolldown({
    input: { client: library.client },
    cwd: root,
    checks: { bundlerTimings: false },
    platform: "browser",
    resolve: {
      conditionNames: ["page", "browser", "import", "module", "default"],
      alias: {
        "node:assert": twin("assert"),
        "node:crypto": twin("crypto"),
        "node:diagnostics_channel": twin("diagnostics-channel"),
      },
    },
    transform: {
      target: "es2022",
      inject: { Buffer: [twin("buffer"), "Buffer"], "Error.isError": [twin("is-error"), "isError"] },
    },
    // Otherwise everything that a package exports is loaded as soon as anything of it is.
    experimental: { lazyBarrel: true },
    plugins: [oneWayCodecs, inlineApiKeys, countedErrorCodes, ownCallShapes],
    onLog(level, log, report) {
      // A module that is left would fail in the page.
      if (log.code === "UNRESOLVED_IMPORT") throw new Error(log.message);
      report(level, log);
    },
  });
  const { output } = await bundle.write({
    dir: outdir,
    format: "esm",
    chunkFileNames: "[name]-[hash].js",
    // What every page loads is one file, which compresses better than twenty.
    codeSplitting: { groups: [{ name: "core", tags: ["$initial"] }] },
    minify: "dce-only",
    comments: false,
  });
  await bundle.close();
  const sources = output.flatMap((file) => (file.type === "chunk" ? file.moduleIds : []));
  const paths = sources.map((path) => relative(root, path));
  writeFileSync(join(outdir, "LICENCES"), licencesOf(paths));
  return paths;
}
