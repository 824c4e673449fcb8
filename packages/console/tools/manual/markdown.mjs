/** Renders one Markdown page as HTML, with the anchors that it has on GitHub. */
import { createRequire } from "node:module";
import { renderMermaidSVG } from "beautiful-mermaid";
import Slugger from "github-slugger";
import { Marked } from "marked";

/**
 * An import would add the browser's global types to all packages, because the library's declarations refer to them.
 * @type {{ getLanguage(name: string): unknown, highlight(code: string, options: object): { value: string } }}
 */
const highlighter = createRequire(import.meta.url)("highlight.js");

/**
 * A row of a long table, or of a troubleshooting table, with the texts of its cells. It has an anchor of its own.
 * @typedef {{ id: string, cells: string[], isSymptom: boolean }} Row
 */

/**
 * A heading with what follows up to the next one. `text` lacks the `rows`.
 * @typedef {{ depth: number, id: string, heading: string, html: string, text: string, rows: Row[] }} Section
 */

/** A table with fewer rows fits on the screen below its heading. */
const longTableRowsMin = 6;

/** @type {Readonly<Record<string, string>>} */
const entities = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;" };

/** @param {string} text */
export function escapeHtml(text) {
  return text.replace(/[&<>"]/g, (character) => entities[character] ?? character);
}

/** @param {string} html */
function textOf(html) {
  return html
    .replace(/<\/t[dh]>/g, " ")
    .replace(/<[^>]*>/g, "")
    .replace(/&#(?:39|x27);/g, "'")
    .replace(/&\w+;/g, (entity) => Object.keys(entities).find((key) => entities[key] === entity) ?? entity)
    .replace(/\s+/g, " ")
    .trim();
}

/**
 * @param {string} markdown
 * @param {(href: string) => string | undefined} resolve returns a link's address; undefined turns the link into text
 * @returns {Section[]}
 */
export function renderSections(markdown, resolve) {
  const slugger = new Slugger();
  /** @type {Pick<Section, "id" | "rows">} */
  let section = { id: "", rows: [] };
  const marked = new Marked({ renderer: rendererOf(resolve, slugger, () => section) });
  /** @type {import("marked").Token[][]} */
  const groups = [];
  for (const token of marked.lexer(markdown)) {
    if (token.type === "heading") groups.push([]);
    groups.at(-1)?.push(token);
  }
  return groups.map(([first, ...tokens]) => {
    const { depth, text } = /** @type {import("marked").Tokens.Heading} */ (first);
    const title = marked.parseInline(text, { async: false });
    const heading = textOf(title);
    const id = slugger.slug(heading);
    const linked = title.includes("<a ") ? title : `<a href="#${id}">${title}</a>`;
    section = { id, rows: [] };
    const body = marked.parser(tokens);
    return {
      ...section,
      depth,
      heading,
      html: `<h${depth} id="${id}">${linked}</h${depth}>\n${body}`,
      text: textOf(body.replace(/<tr id=.*?<\/tr>/g, "")),
    };
  });
}

/**
 * What scrolls sideways has a `tabindex`, so that the keyboard can scroll it.
 * @param {(href: string) => string | undefined} resolve
 * @param {Slugger} slugger
 * @param {() => Pick<Section, "id" | "rows">} currentSection gets the rows of its tables
 * @returns {import("marked").RendererObject}
 */
function rendererOf(resolve, slugger, currentSection) {
  return {
    link({ href, tokens }) {
      const label = this.parser.parseInline(tokens);
      const address = resolve(href);
      return address === undefined ? label : `<a href="${escapeHtml(address)}">${label}</a>`;
    },
    image: ({ href, text }) => `<img src="${escapeHtml(resolve(href) ?? href)}" alt="${escapeHtml(text)}">`,
    code({ text, lang = "" }) {
      if (lang === "mermaid") return diagramOf(text);
      const isKnown = highlighter.getLanguage(lang) !== undefined;
      const code = isKnown ? highlighter.highlight(text, { language: lang }).value : escapeHtml(text);
      return `<pre tabindex="0"><code>${code}</code></pre>\n`;
    },
    // Pages have HTML only for comments and for the anchors of moved sections. The rest is text, such as `<default>`.
    html({ text }) {
      const shown = text.replace(/<!--.*?-->/gs, "");
      return /^(?:<a id="[\w-]+">|<\/a>|\s)*$/.test(shown) ? shown : escapeHtml(shown);
    },
    table({ header, rows }) {
      /** @param {import("marked").Tokens.TableCell} cell */
      const cellOf = ({ tokens, text, align, header: isHeader }) => {
        const tag = isHeader && text !== "" ? "th" : "td";
        return `<${tag}${align === "right" ? ' class="right"' : ""}>${this.parser.parseInline(tokens)}</${tag}>`;
      };
      // The console links to the row of a finding or a problem.
      const hasCodes = header[0]?.text === "code";
      const isSymptom = /^(symptom|message)/.test(header[0]?.text ?? "");
      const section = currentSection();
      const body = rows.map((cells) => {
        const codes = (hasCodes && cells[0]?.text.match(/[\w-]+/g)) || [];
        const anchors = codes.map((code) => `<span id="${slugger.slug(code)}"></span>`).join("");
        const html = cells.map(cellOf);
        const content = html.join("").replace(">", `>${anchors}`);
        if (!isSymptom && rows.length < longTableRowsMin) return `<tr>${content}</tr>\n`;
        const id = `${section.id}-row-${section.rows.length + 1}`;
        section.rows.push({ id, cells: html.map(textOf), isSymptom });
        return `<tr id="${id}">${content}</tr>\n`;
      });
      const head = header.some(({ text }) => text !== "") ? `<thead><tr>${header.map(cellOf).join("")}</thead>` : "";
      return `<div class="scrolls" tabindex="0"><table>${head}<tbody>${body.join("")}</table></div>\n`;
    },
  };
}

/**
 * The library's styles load a font from the internet, and the console's content policy forbids inline styles. So
 * manual.css has the colours.
 * @param {string} source
 */
function diagramOf(source) {
  const svg = renderMermaidSVG(source, { padding: 8 })
    .replace(/<style>.*?<\/style>/s, "")
    .replace(/ style="[^"]*"/g, "")
    .replace("<svg ", `<svg role="img" aria-label="${escapeHtml(source)}" `);
  return `<div class="diagram scrolls" tabindex="0">${svg}</div>\n`;
}
