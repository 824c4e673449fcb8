/** The search field of the manual. Its results replace the page, and its query is in the URL for the back button. */
import { createSearch, describeOutcome, type Match, type SearchText } from "./search.ts";

/** Set by search-texts.js. */
declare const searchTexts: readonly SearchText[];

const siteRoot = new URL(".", (document.currentScript as HTMLScriptElement).src);
const field = document.querySelector("header input") as HTMLInputElement;
const article = document.querySelector("article") as HTMLElement;
const results = document.querySelector("#_results") as HTMLElement;
const status = results.querySelector("p") as HTMLElement;
const list = results.querySelector("ol") as HTMLElement;

let search: ReturnType<typeof createSearch> | undefined;

/** The texts have megabytes, so they are loaded on first use. */
function loadSearch(): ReturnType<typeof createSearch> {
  search ??= new Promise((onload, onerror) => {
    const src = new URL("search-texts.js", siteRoot).href;
    document.head.append(Object.assign(document.createElement("script"), { src, onload, onerror }));
  }).then(() => createSearch(searchTexts));
  return search;
}

function itemOf({ path, anchor, title, heading, excerpt }: Match): HTMLElement {
  const link = document.createElement("a");
  link.href = new URL(anchor === "" ? path : `${path}#${anchor}`, siteRoot).href;
  link.textContent = anchor === "" ? title : `${title} › ${heading}`;
  const item = document.createElement("li");
  item.append(link, Object.assign(document.createElement("p"), { textContent: excerpt }));
  return item;
}

async function showResults(): Promise<void> {
  const query = field.value.trim();
  results.hidden = query === "";
  article.hidden = query !== "";
  list.replaceChildren();
  if (query === "") return;
  status.textContent = "Searching …";
  const find = await loadSearch().catch(() => undefined);
  if (field.value.trim() !== query) return;
  if (find === undefined) {
    status.textContent = "The search could not be loaded. Reload the page to try again.";
    return;
  }
  const outcome = find(query);
  status.textContent = describeOutcome(query, outcome);
  list.replaceChildren(...outcome.matches.map(itemOf));
}

function showQueryOfUrl(): void {
  field.value = new URLSearchParams(location.search).get("q") ?? "";
  void showResults();
}

field.addEventListener("focus", () => void loadSearch().catch(() => {}));
field.addEventListener("input", () => {
  history.replaceState(null, "", location.pathname + (field.value && `?${new URLSearchParams({ q: field.value })}`));
  scrollTo(0, 0);
  void showResults();
});
field.addEventListener("keydown", ({ key }) => key === "Enter" && list.querySelector("a")?.click());
document.addEventListener("keydown", (event) => {
  if (event.key !== "/" || event.target === field) return;
  event.preventDefault();
  field.select();
});
// These links would keep the query, and their headings would stay hidden.
for (const link of document.querySelectorAll<HTMLAnchorElement>('nav a[href^="#"]')) link.search = "";
showQueryOfUrl();
