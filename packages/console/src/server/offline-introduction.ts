/**
 * The introduction as a single HTML file that works without a server. Browsers do not load modules or workers from
 * files, so its scripts and styles are embedded.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { brotliDecompressSync } from "node:zlib";

/** Nothing may be loaded from elsewhere. The worker is created from the embedded text. */
const contentPolicy = [
  "default-src 'none'",
  "script-src 'unsafe-inline' blob:",
  "style-src 'unsafe-inline'",
  "img-src data:",
  "worker-src blob:",
].join("; ");

/** Returns the script of the introduction's broker, which is stored compressed. */
export function readBrokerSimulatorBundle(pagesDirectory: string): string {
  return brotliDecompressSync(readFileSync(join(pagesDirectory, "introduction/engine.js.br"))).toString();
}

/** `pagesDirectory` has the built page. */
export function buildOfflineTutorialHtml(pagesDirectory: string): string {
  const read = (name: string): string => readFileSync(join(pagesDirectory, name), "utf8");
  const parts: readonly (readonly [link: RegExp, inside: string])[] = [
    [
      /<meta charset[^>]*>/,
      `<meta charset="utf-8"><meta http-equiv="Content-Security-Policy" content="${contentPolicy}">`,
    ],
    [
      /<link rel="icon"[^>]*>/,
      `<link rel="icon" href="data:image/svg+xml,${encodeURIComponent(read("introduction/icon.svg"))}">`,
    ],
    [/<link rel="stylesheet"[^>]*>/, `<style>${read("introduction/page.css")}</style>`],
    [/<script defer[^>]*><\/script>/, ""],
    [/<a class="brand"[^>]*>(.*?)<\/a>/, '<span class="brand">Samsa</span>'],
    [
      /<\/body>/,
      `<script type="text/plain" id="engine-script">${insideOfPage(readBrokerSimulatorBundle(pagesDirectory))}</script>` +
        `<script>${insideOfPage(read("introduction/page.js"))}</script></body>`,
    ],
  ];
  return parts.reduce((page, [link, inside]) => {
    if (!link.test(page)) throw new Error(`The introduction's page has no ${link.source}.`);
    return page.replace(link, () => inside);
  }, read("introduction.html"));
}

/**
 * Escapes the sequences that would end the script element or start a comment. In string literals the escapes are
 * equivalent.
 */
function insideOfPage(script: string): string {
  return script.replaceAll(/<\/(?=script)/gi, "<\\/").replaceAll("<!--", "<\\!--");
}
