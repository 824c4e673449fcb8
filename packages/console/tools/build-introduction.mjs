/**
 * Builds the introduction: one page with the text of all chapters, one script, one style sheet, and the engine as a
 * classic worker. These have no imports, so they can also be embedded in a single HTML file that works offline.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { brotliCompressSync, constants } from "node:zlib";
import { build } from "esbuild";
import { bundleForBrowser } from "./bundle-for-browser.mjs";

const browser = fileURLToPath(new URL("../src/browser", import.meta.url));
const introduction = join(browser, "introduction");

/**
 * Returns the files that went into the engine.
 * @param {string} outDir
 * @param {number} brotliQuality
 */
export async function buildIntroduction(outDir, brotliQuality = 10) {
  const target = join(outDir, "introduction");
  mkdirSync(target, { recursive: true });
  await build({
    entryPoints: { page: join(introduction, "main.ts") },
    outdir: target,
    bundle: true,
    minify: true,
    format: "iife",
    target: "es2024",
    logLevel: "warning",
  });
  const engine = await bundleForBrowser(join(introduction, "engine-worker.ts"), { minify: true });
  // Two megabytes of the package otherwise. The server decompresses it.
  const params = { [constants.BROTLI_PARAM_QUALITY]: brotliQuality };
  writeFileSync(join(target, "engine.js.br"), brotliCompressSync(engine.script, { params }));
  writeFileSync(join(target, "icon.svg"), readFileSync(join(browser, "look/icon.svg")));
  writeFileSync(join(outDir, "introduction.html"), page());
  return engine.inputs;
}

/** The chapters, sorted by the number in their file names, and their table of contents. */
function page() {
  const directory = join(introduction, "chapters");
  const names = readdirSync(directory).filter((name) => name.endsWith(".html"));
  const chapters = names.sort().map((name) => readChapter(join(directory, name)));
  const contents = chapters.map(({ link }) => `<li>${link("")}</li>`).join("");
  const sections = chapters.map(({ html }, at) => {
    const next = chapters[at + 1]?.link("button main") ?? "";
    return html.replace("</section>", next === "" ? "</section>" : `<p class="go-on">Next: ${next}</p></section>`);
  });
  return readFileSync(join(browser, "introduction.html"), "utf8")
    .replace("<!-- contents -->", contents)
    .replace("<!-- chapters -->", sections.join(""));
}

/** @param {string} path */
function readChapter(path) {
  const html = readFileSync(path, "utf8");
  const [, id, title] = /<section id="(\w+)">\s*<h1>(.*?)<\/h1>/.exec(html) ?? [];
  if (id === undefined) throw new Error(`${path} has to begin with a section that has an id, and its h1.`);
  const number = Number.parseInt(basename(path), 10);
  const text = `<span class="place">${number}</span> <span class="name">${title}</span>`;
  /** @param {string} className */
  const link = (className) => `<a class="${className}" href="#${id}">${text}</a>`;
  return { html, link };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await buildIntroduction(process.argv[2] ?? "built");
