/**
 * Builds the contents of the package `samsa` into dist/: the command line, the entry points of the library for `import`
 * and `require`, and their types. npm runs it before it packs, also in a clone that it has fetched itself.
 *
 *   node packages/samsa/tools/build.mjs [--analyze] [--outdir DIRECTORY]
 */

import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join, relative, sep } from "node:path";
import { parseArgs } from "node:util";
import { analyzeMetafile, build } from "esbuild";
import { buildPages } from "../../console/tools/build-pages.mjs";
import { buildManual } from "../../console/tools/manual/build.mjs";
import { bundling, root } from "./bundling.mjs";
import { buildClientForPages } from "./client-for-pages.mjs";
import { asCommonJs } from "./common-js.mjs";
import { compressedTimeZones } from "./compressed-time-zones.mjs";
import { library, publishedTypesOf } from "./declarations.mjs";
import { billOfMaterialsOf, licencesOf } from "./licences.mjs";
import { buildLiveForPages } from "./live-for-pages.mjs";
import { withNamedChunks } from "./stack-traces.mjs";

const { analyze, outdir } = parseArgs({
  options: { analyze: { type: "boolean" }, outdir: { type: "string", default: join(root, "dist") } },
}).values;

/**
 * Bundled CommonJS modules load Node's built-in modules with `require`, which does not exist in ES modules.
 * @type {import("esbuild").Plugin}
 */
const requiredOfNode = {
  name: "required-of-node",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /./ }, ({ kind, path }) =>
      kind === "require-call" && isBuiltin(path) ? { path, namespace: "node" } : undefined,
    );
    onLoad({ filter: /./, namespace: "node" }, ({ path }) => ({
      contents: `module.exports = process.getBuiltinModule(${JSON.stringify(path)});`,
    }));
  },
};

/** The program and the library share their chunks. */
async function buildModules() {
  const { outputFiles, metafile } = await build({
    ...bundling,
    // `asCommonJs` breaks the lines. It would keep a break from this pass, also in the middle of a `throw`.
    lineLimit: 0,
    outdir,
    metafile: true,
    write: false,
    entryPoints: {
      samsa: join(root, "packages/samsa/src/packed.ts"),
      server: join(root, "packages/servers/src/program/server-program.ts"),
      "batch-thread": join(root, "packages/log/src/threads/batch-thread.ts"),
      ...library,
    },
    format: "esm",
    plugins: [requiredOfNode, compressedTimeZones],
    splitting: true,
    chunkNames: "chunks/[name]-[hash]",
  });
  const files = new Map(outputFiles.map(({ path, text }) => [relative(outdir, path).replaceAll(sep, "/"), text]));
  const { modules, readable } = withNamedChunks(files, metafile);
  for (const [path, code] of await asCommonJs(modules, readable)) {
    mkdirSync(dirname(join(outdir, path)), { recursive: true });
    writeFileSync(join(outdir, path), code);
  }
  return metafile;
}

/** What web pages get instead of the parts that they cannot have. */
function buildRefusalForPages() {
  return build({ entryPoints: [join(root, "packages/samsa/src/needs-node.ts")], outdir, format: "esm" });
}

async function buildTypes() {
  for (const name of /** @type {(keyof typeof library)[]} */ (Object.keys(library))) {
    writeFileSync(join(outdir, `${name}.d.cts`), await publishedTypesOf(name));
    writeFileSync(join(outdir, `${name}.d.ts`), `export * from "./${name}.cjs";\n`);
  }
}

rmSync(outdir, { recursive: true, force: true });
mkdirSync(outdir);
const [metafile, , pageSources, manualSources, clientSources] = await Promise.all([
  buildModules(),
  buildTypes(),
  buildPages(join(outdir, "console")),
  buildManual(join(outdir, "manual.br")),
  buildClientForPages(join(outdir, "page")),
  buildLiveForPages(join(outdir, "page")),
  buildRefusalForPages(),
]);
const sources = [...Object.keys(metafile.inputs), ...pageSources, ...manualSources];
writeFileSync(join(outdir, "LICENCES"), licencesOf(sources));
writeFileSync(join(outdir, "sbom.cdx.json"), billOfMaterialsOf([...sources, ...clientSources]));
if (analyze) console.log(await analyzeMetafile(metafile));
