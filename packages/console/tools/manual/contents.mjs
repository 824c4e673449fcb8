/** The table of contents, which is the lists of docs/contents.md: as the sidebar, and as llms.txt. */
import { posix } from "node:path";
import { escapeHtml } from "./markdown.mjs";
import { contentsSource } from "./sources.mjs";

/**
 * @typedef {{ source: string, title: string, summary: string }} Entry
 * @typedef {{ name: string, entries: Entry[] }} Chapter
 */

/**
 * An entry is a list item that links to a whole page, with an optional sentence after a colon.
 * @param {string} contents
 * @returns {Chapter[]}
 */
export function chaptersOf(contents) {
  const chapters = contents.split(/^## /m).map((part) => ({
    name: part.slice(0, part.search(/\r?\n/)),
    entries: Array.from(part.matchAll(/^- \[(.+?)\]\(([^)#]+)\)(?:: (.+))?$/gm), ([, title = "", path, summary]) => ({
      source: posix.join(contentsSource, "..", path ?? ""),
      title: title.replaceAll("`", ""),
      summary: summary ?? "",
    })),
  }));
  return chapters.filter(({ entries }) => entries.length > 0);
}

/**
 * The chapter of the current page is open, and the page has its headings below it.
 * @param {readonly Chapter[]} chapters
 * @param {{ source: string, sections: readonly import("./markdown.mjs").Section[] }} page
 * @param {(source: string) => string} addressOf
 */
export function sidebarOf(chapters, page, addressOf) {
  const headings = page.sections
    .filter(({ depth }) => depth === 2)
    .map(({ id, heading }) => `<li><a href="#${id}">${escapeHtml(heading)}</a>`);
  /** @param {Entry} entry */
  const itemOf = ({ source, title }) => {
    const link = `href="${addressOf(source)}">${escapeHtml(title)}</a>`;
    return source === page.source
      ? `<li><a aria-current="page" ${link}<ul>${headings.join("")}</ul>`
      : `<li><a ${link}`;
  };
  const groups = chapters.map(({ name, entries }) => {
    const open = entries.some(({ source }) => source === page.source) ? " open" : "";
    return `<details${open}><summary>${escapeHtml(name)}</summary><ul>${entries.map(itemOf).join("")}</ul></details>`;
  });
  return groups.join("\n");
}

/**
 * Returns the contents in the format of llmstxt.org, with links to the Markdown sources.
 * @param {readonly Chapter[]} chapters
 * @param {string} description
 */
export function llmsTextOf(chapters, description) {
  const lists = chapters.map(({ name, entries }) => {
    const items = entries.map(({ source, title, summary }) => `- [${title}](${source})${summary && `: ${summary}`}\n`);
    return `## ${name}\n\n${items.join("")}`;
  });
  return ["# Samsa\n", `> ${description}.\n`, ...lists].join("\n");
}
