/**
 * Builds the page's files. Plain JavaScript, because npm runs it by whatever Node it has when it packs a clone.
 *   node packages/console/tools/build-pages.mjs [DIRECTORY]
 */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { brotliCompressSync, constants } from "node:zlib";
import react from "@vitejs/plugin-react";
import { build } from "vite";
import { buildIntroduction } from "./build-introduction.mjs";

const root = fileURLToPath(new URL("../src/browser", import.meta.url));
/** Somebody waits for the build in a clone, and the highest quality takes seconds. */
const cloneBrotliQuality = 4;

/**
 * Returns the files of third-party libraries that went into the page.
 * @param {string} outDir
 * @param {number} [brotliQuality] by default the quality for the package
 */
export async function buildPages(outDir, brotliQuality) {
  const built = await build({
    root,
    // The server does not know the path below which a proxy may have the console.
    base: "./",
    configFile: false,
    logLevel: "warn",
    plugins: [react()],
    build: {
      outDir,
      emptyOutDir: true,
      target: "es2024",
      // The content policy forbids `data:` scripts and styles.
      assetsInlineLimit: 0,
      modulePreload: { polyfill: false },
    },
  });
  const output = [built].flat().flatMap((each) => ("output" in each ? each.output : []));
  const params = { [constants.BROTLI_PARAM_QUALITY]: brotliQuality ?? constants.BROTLI_MAX_QUALITY };
  // Half a megabyte of the package otherwise. The server decompresses them.
  for (const { fileName } of output.filter((part) => /^assets\/.*\.(js|css)$/.test(part.fileName))) {
    const path = join(outDir, fileName);
    writeFileSync(`${path}.br`, brotliCompressSync(readFileSync(path), { params }));
    rmSync(path);
  }
  const ofConsole = output.flatMap((part) => (part.type === "chunk" ? part.moduleIds : []));
  const sources = [...ofConsole, ...(await buildIntroduction(outDir, brotliQuality))];
  return sources
    .filter((path) => path.includes("node_modules"))
    .map((path) => path.slice(path.indexOf("node_modules")));
}

if (process.argv[1] === fileURLToPath(import.meta.url))
  await buildPages(resolve(process.argv[2] ?? join(root, "..", "..", "built")), cloneBrotliQuality);
