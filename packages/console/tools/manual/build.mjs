/**
 * Builds the manual as a static site. All its links are relative, so it works below any path and from a folder.
 *
 * The result is one file, because the pages share most of their bytes: JSON with Brotli, from each path to the file's
 * bytes as Latin-1.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join, posix } from "node:path";
import { brotliCompressSync, constants } from "node:zlib";
import { build } from "esbuild";
import { chaptersOf, llmsTextOf, sidebarOf } from "./contents.mjs";
import { escapeHtml, renderSections } from "./markdown.mjs";
import { contentsSource, documentFiles, indexSource, root, sitePathOf } from "./sources.mjs";

/** @typedef {{ source: string, sections: import("./markdown.mjs").Section[] }} Page */

const browserFolder = "packages/console/src/browser";
/** Higher qualities take seconds. */
const brotliParams = { [constants.BROTLI_PARAM_QUALITY]: 7, [constants.BROTLI_PARAM_LGWIN]: 24 };

/** @param {string} path */
const read = (path) => readFileSync(join(root, path));

/**
 * Returns the bundled files, for the list of licences.
 * @param {string} file
 */
export async function buildManual(file) {
  const { version, description } = JSON.parse(read("package.json").toString());
  /** @type {Map<string, string | Uint8Array>} */
  const site = new Map();
  const { pages, chapters } = renderManual(site);
  for (const page of pages) {
    site.set(sitePathOf(page.source), htmlOf(page, chapters, version));
    site.set(page.source, read(page.source));
  }
  site.set("llms.txt", llmsTextOf(chapters, description));
  site.set("icon.svg", read(`${browserFolder}/look/icon.svg`));
  // Scripts are no modules, and the texts are no JSON, because a page in a folder may not fetch files.
  site.set("search-texts.js", `globalThis.searchTexts = ${JSON.stringify(searchTextsOf(pages, chapters))};`);
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: ["main.ts", "manual.css"].map((name) => `${browserFolder}/manual/${name}`),
    outdir: "site",
    bundle: true,
    minify: true,
    target: "es2024",
    write: false,
    metafile: true,
  });
  for (const { path, contents } of outputFiles) site.set(`manual${posix.extname(path)}`, contents);
  const entries = Array.from(site, ([path, content]) => [path, Buffer.from(content).toString("latin1")]);
  writeFileSync(file, brotliCompressSync(JSON.stringify(Object.fromEntries(entries)), { params: brotliParams }));
  return Object.keys(metafile.inputs);
}

/** @param {Map<string, string | Uint8Array>} site gets the files that the pages link to */
export function renderManual(site) {
  const documents = documentFiles();
  const pages = documents.filter((path) => path.endsWith(".md")).map((source) => renderPage(source, documents, site));
  return { pages, chapters: chaptersOf(read(contentsSource).toString()) };
}

/** @param {string} from @param {string} to */
function addressBetween(from, to) {
  return posix.relative(`/${sitePathOf(from)}/..`, `/${sitePathOf(to)}`);
}

/**
 * Adds the pictures and other files that the page links to. A link to the source code becomes text.
 * @param {string} source
 * @param {readonly string[]} documents
 * @param {Map<string, string | Uint8Array>} site
 * @returns {Page}
 */
function renderPage(source, documents, site) {
  const sections = renderSections(read(source).toString(), (href) => {
    if (/^(#|[a-z]+:)/.test(href)) return href;
    const [path = "", anchor] = href.split("#");
    const target = posix.join(source, "..", path);
    if (!documents.includes(target)) return undefined;
    if (!target.endsWith(".md")) site.set(target, read(target));
    return addressBetween(source, target) + (anchor === undefined ? "" : `#${anchor}`);
  });
  return { source, sections };
}

/**
 * @param {readonly Page[]} pages
 * @param {readonly import("./contents.mjs").Chapter[]} chapters
 * @returns {import("../../src/browser/manual/search.ts").SearchText[]}
 */
export function searchTextsOf(pages, chapters) {
  const entries = new Map(chapters.flatMap(({ entries }) => entries.map((entry) => [entry.source, entry])));
  // The index and the contents only repeat the titles and the summaries.
  return pages
    .filter(({ source }) => source !== indexSource && source !== contentsSource)
    .flatMap(({ source, sections }) =>
      sections.flatMap(({ depth, id, heading, text, rows }) => {
        const place = { path: sitePathOf(source), title: sections[0]?.heading ?? "", heading };
        const summary = depth === 1 ? (entries.get(source)?.summary.replaceAll("`", "") ?? "") : "";
        return [
          { ...place, kind: "section", anchor: depth === 1 ? "" : id, summary, text },
          ...rows.map(({ id: anchor, cells: [first = "", ...others], isSymptom }) => ({
            ...place,
            kind: /** @type {"symptom" | "row"} */ (isSymptom ? "symptom" : "row"),
            anchor,
            summary: first,
            text: others.join(" "),
          })),
        ];
      }),
    );
}

/**
 * @param {Page} page
 * @param {readonly import("./contents.mjs").Chapter[]} chapters
 * @param {string} version
 */
function htmlOf(page, chapters, version) {
  /** @param {string} source */
  const addressOf = (source) => addressBetween(page.source, source);
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${escapeHtml(page.sections[0]?.heading ?? page.source)} · Samsa</title>
<link rel="icon" href="${addressOf("icon.svg")}" type="image/svg+xml">
<link rel="stylesheet" href="${addressOf("manual.css")}">
<script defer src="${addressOf("manual.js")}"></script>
<header>
<a class="brand" href="${addressOf(indexSource)}">Samsa manual</a> <span class="quiet">${version}</span>
<a class="to-contents" href="#_contents">Contents</a>
<input class="field" type="search" aria-label="Search the manual" placeholder="Search (/)">
</header>
<main>
<section id="_results" hidden><h1>Search</h1><p class="quiet" role="status"></p><ol></ol><p class="quiet">The source files of examples and deployments are not searched.</p></section>
<article>
${page.sections.map(({ html }) => html).join("")}</article>
</main>
<nav id="_contents" aria-label="Contents">
${sidebarOf(chapters, page, addressOf)}
</nav>
</html>
`;
}
