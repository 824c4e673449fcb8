/** A table of keys and values. A changed row becomes a new element, so that CSS can animate it. */
import { createElement } from "../element.ts";

type Row = readonly [key: string, value: string | number];

export class KeyValueTableView {
  readonly element: HTMLTableElement;
  readonly #body = createElement("tbody");
  readonly #rows = new Map<string, { readonly value: Row[1]; readonly row: HTMLElement }>();

  constructor(caption: string, head: readonly [key: string, value: string]) {
    const names = head.map((name) => createElement("th", { scope: "col" }, name));
    this.element = createElement(
      "table",
      { className: "rows" },
      createElement("caption", {}, caption),
      createElement("thead", {}, createElement("tr", {}, ...names)),
      this.#body,
    );
  }

  show(rows: readonly Row[]): void {
    const keys = new Set(rows.map(([key]) => key));
    for (const [key, { row }] of this.#rows) {
      if (keys.has(key)) continue;
      row.remove();
      this.#rows.delete(key);
    }
    rows.forEach(([key, value], at) => {
      const known = this.#rows.get(key);
      if (known?.value === value) return;
      known?.row.remove();
      const row = createElement(
        "tr",
        {},
        createElement("th", { scope: "row" }, key),
        createElement("td", {}, String(value)),
      );
      this.#body.insertBefore(row, this.#body.children[at] ?? null);
      this.#rows.set(key, { value, row });
    });
  }
}
