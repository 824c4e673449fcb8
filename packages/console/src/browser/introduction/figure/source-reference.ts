/** The function of Samsa that caused the last event, and the equivalent command for a real cluster. */
import type { SimulationFrame } from "../../../engine/index.ts";
import { createElement } from "../element.ts";

export class SourceCodeReferenceView {
  readonly element = createElement("dl", { className: "ran" });
  #shown = -1;

  show({ explanation, explanationCount }: SimulationFrame): void {
    if (explanationCount === this.#shown) return;
    this.#shown = explanationCount;
    const { code, command } = explanation ?? {};
    this.element.replaceChildren(
      ...(command === undefined ? [] : pair("On a real cluster", createElement("code", {}, command))),
      ...(code === undefined
        ? []
        : pair("What ran here", createElement("code", {}, shownName(code.name)), " in ", ...path(code.file))),
    );
  }
}

/** Functions have parentheses, and classes have none. */
const shownName = (name: string): string => (/^[A-Z]/.test(name) ? name : `${name}()`);

/** Allows line breaks after the slashes of a long path. */
function path(file: string): (Node | string)[] {
  return file.split(/(?<=\/)/).flatMap((part) => [createElement("wbr"), part]);
}

function pair(name: string, ...value: (Node | string)[]): HTMLElement[] {
  return [createElement("dt", {}, name), createElement("dd", {}, ...value)];
}
