/**
 * `<samsa-own-disk>`: the experiment of chapter 2 on the machine of the Samsa node that serves the page. Hidden if
 * there is no such node.
 */
import { type ApiResult, callApi, readApi } from "../console/api.ts";
import { createButton, createElement } from "./element.ts";
import { isPageOpenedAsFile } from "./engine-client.ts";

export class DiskBenchmarkElement extends HTMLElement {
  readonly #result = createElement("div", { role: "status" });

  async connectedCallback(): Promise<void> {
    if (isPageOpenedAsFile || !(await readApi("canMeasureDisk", {}).catch(() => false))) return;
    const measure = createButton("Measure this machine’s disk", () => void this.#measure(measure));
    this.replaceChildren(
      createElement("h2", {}, "And on your own machine?"),
      createElement(
        "p",
        {},
        "Samsa writes a temporary file of 32 MB, reads it, and removes it. In order it takes large pieces at once, and at random one small block after the other. What is read is still in the machine’s memory, and even there the order counts.",
      ),
      measure,
      this.#result,
    );
    this.hidden = false;
  }

  async #measure(measure: HTMLButtonElement): Promise<void> {
    measure.disabled = true;
    this.#result.replaceChildren("Measuring …");
    try {
      this.#result.replaceChildren(shown(await callApi("measureDisk", {})));
    } catch (error) {
      this.#result.replaceChildren(Error.isError(error) ? error.message : String(error));
    }
    measure.disabled = false;
  }
}

function shown(times: ApiResult<"measureDisk">): HTMLElement {
  const { writeInOrderMs, writeAtRandomMs, readInOrderMs, readAtRandomMs } = times;
  const rows = [
    ["Write", writeInOrderMs, writeAtRandomMs],
    ["Read", readInOrderMs, readAtRandomMs],
  ] as const;
  const head = ["In order", "At random"].map((name) => createElement("th", { scope: "col" }, name));
  return createElement(
    "table",
    { className: "rows" },
    createElement("thead", {}, createElement("tr", {}, createElement("td"), ...head)),
    createElement(
      "tbody",
      {},
      ...rows.map(([name, ...took]) =>
        createElement(
          "tr",
          {},
          createElement("th", { scope: "row" }, name),
          ...took.map((ms) => createElement("td", {}, `${Math.round(ms)} ms`)),
        ),
      ),
    ),
  );
}
