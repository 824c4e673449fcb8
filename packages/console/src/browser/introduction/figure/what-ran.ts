/** The function of Samsa that caused the last event, and the equivalent command for a real cluster. */
import type { Frame } from "../../../engine/index.ts";
import { element } from "../element.ts";

export class CodeReference {
  readonly element = element("dl", { className: "ran" });
  #shown = -1;

  show({ explanation, explanationCount }: Frame): void {
    if (explanationCount === this.#shown) return;
    this.#shown = explanationCount;
    const { code, command } = explanation ?? {};
    this.element.replaceChildren(
      ...(command === undefined ? [] : pair("On a real cluster", element("code", {}, command))),
      ...(code === undefined
        ? []
        : pair("What ran here", element("code", {}, shownName(code.name)), " in ", ...path(code.file))),
    );
  }
}

/** Functions have parentheses, and classes have none. */
const shownName = (name: string): string => (/^[A-Z]/.test(name) ? name : `${name}()`);

/** Allows line breaks after the slashes of a long path. */
function path(file: string): (Node | string)[] {
  return file.split(/(?<=\/)/).flatMap((part) => [element("wbr"), part]);
}

function pair(name: string, ...value: (Node | string)[]): HTMLElement[] {
  return [element("dt", {}, name), element("dd", {}, ...value)];
}
