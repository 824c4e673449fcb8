/**
 * `<samsa-own-disk>`: the experiment of chapter 2 on the machine of the Samsa node that serves the page. Hidden if
 * there is no such node.
 */
import { type ApiResult, callApi } from "../console/api.ts";
import { button, element } from "./element.ts";
import { isOffline } from "./engine-client.ts";

export class LiveDiskElement extends HTMLElement {
  readonly #answer = element("div", { role: "status" });

  async connectedCallback(): Promise<void> {
    if (isOffline || !(await callApi("canMeasureDisk", {}).catch(() => false))) return;
    const measure = button("Measure this machine’s disk", () => void this.#measure(measure));
    this.replaceChildren(
      element("h2", {}, "And on your own machine?"),
      element(
        "p",
        {},
        "Samsa writes a temporary file of 32 MB, reads it, and removes it. In order it takes large pieces at once, and at random one small block after the other. What is read is still in the machine’s memory, and even there the order counts.",
      ),
      measure,
      this.#answer,
    );
    this.hidden = false;
  }

  async #measure(measure: HTMLButtonElement): Promise<void> {
    measure.disabled = true;
    this.#answer.replaceChildren("Measuring …");
    try {
      this.#answer.replaceChildren(shown(await callApi("measureDisk", {})));
    } catch (error) {
      this.#answer.replaceChildren(Error.isError(error) ? error.message : String(error));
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
  const head = ["In order", "At random"].map((name) => element("th", { scope: "col" }, name));
  return element(
    "table",
    { className: "rows" },
    element("thead", {}, element("tr", {}, element("td"), ...head)),
    element(
      "tbody",
      {},
      ...rows.map(([name, ...took]) =>
        element(
          "tr",
          {},
          element("th", { scope: "row" }, name),
          ...took.map((ms) => element("td", {}, `${Math.round(ms)} ms`)),
        ),
      ),
    ),
  );
}
