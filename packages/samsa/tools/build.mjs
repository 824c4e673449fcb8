/**
 * Builds the contents of the package `samsa` into dist/: the command line, the entry points of the library as ES
 * modules and as CommonJS, and their types. npm runs it before it packs, also in a clone that it has fetched itself. So
 * this is plain JavaScript, which runs on whatever Node runs npm; on musl the Node that the clone installs does not
 * run.
 *
 *   node packages/samsa/tools/build.mjs [--analyze]
 */
import { chmodSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join } from "node:path";
import { analyzeMetafile, build } from "esbuild";
import { buildPages } from "../../console/tools/build-pages.mjs";
import { bundling, root } from "./bundling.mjs";
import { buildClientForPages } from "./client-for-pages.mjs";
import { library, publishedTypesOf } from "./declarations.mjs";
import { licencesOf } from "./licences.mjs";

const outdir = join(root, "dist");

/** @type {import("esbuild").BuildOptions} */
const common = { ...bundling, outdir, sourcemap: "linked", metafile: true };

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
function buildModules() {
  return build({
    ...common,
    entryPoints: {
      samsa: join(root, "packages/samsa/src/packed.ts"),
      console: join(root, "packages/servers/src/console/page-program.ts"),
      ...library,
    },
    format: "esm",
    plugins: [requiredOfNode],
    splitting: true,
    chunkNames: "chunks/[name]-[hash]",
  });
}

/** What web pages get instead of the parts that they cannot have. */
function buildRefusalForPages() {
  return build({ entryPoints: [join(root, "packages/samsa/src/needs-node.ts")], outdir, format: "esm" });
}

/** For Jest, which by default supports neither ES modules nor `import()`. */
function buildCommonJs() {
  return build({
    ...common,
    entryPoints: library,
    format: "cjs",
    outExtension: { ".js": ".cjs" },
    supported: { "dynamic-import": false },
  });
}

async function buildTypes() {
  for (const name of Object.keys(library)) {
    const types = await publishedTypesOf(name);
    for (const ending of ["d.ts", "d.cts"]) writeFileSync(join(outdir, `${name}.${ending}`), types);
  }
}

rmSync(outdir, { recursive: true, force: true });
mkdirSync(outdir);
const [modules, , , pageSources] = await Promise.all([
  buildModules(),
  buildCommonJs(),
  buildTypes(),
  buildPages(join(outdir, "console")),
  buildClientForPages(join(outdir, "page")),
  buildRefusalForPages(),
]);
chmodSync(join(outdir, "samsa.js"), 0o755);
writeFileSync(join(outdir, "LICENCES"), licencesOf([...Object.keys(modules.metafile.inputs), ...pageSources]));
if (process.argv.includes("--analyze")) console.log(await analyzeMetafile(modules.metafile));
