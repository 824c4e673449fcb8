/** Creates elements. Strings become text nodes, never markup. */
type Properties<Name extends keyof HTMLElementTagNameMap> = Partial<
  Omit<HTMLElementTagNameMap[Name], "style" | "children">
>;

export function createElement<Name extends keyof HTMLElementTagNameMap>(
  name: Name,
  properties: Properties<Name> = {},
  ...children: (Node | string)[]
): HTMLElementTagNameMap[Name] {
  const made = document.createElement(name);
  Object.assign(made, properties);
  made.append(...children);
  return made;
}

export function createButton(text: string, onclick: () => void, className = "button"): HTMLButtonElement {
  return createElement("button", { type: "button", className, onclick }, text);
}

/** Does nothing if the text is unchanged, so that screen readers do not repeat it. */
export function setText(shown: HTMLElement, text: string): void {
  if (shown.textContent !== text) shown.textContent = text;
}
