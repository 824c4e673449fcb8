/**
 * Resolves the colours of the style sheet for the canvas, which cannot use CSS variables. They follow the page's theme.
 */

const names = [
  "surface",
  "ink",
  "ink-quiet",
  "line",
  "log-track",
  "log-record",
  "log-record-next",
  "log-fresh",
  "log-edge",
  "log-stored",
  "kind-1",
  "kind-2",
  "kind-3",
  "kind-4",
  "kind-5",
  "kind-6",
] as const;

type ColorName = (typeof names)[number];
export type LogViewPalette = Readonly<Record<ColorName, string>> & { readonly font: string };

export class ThemeColors {
  readonly #probe: HTMLElement;
  #theme = "";
  #palette: LogViewPalette | undefined;

  /** The colours are read from the computed style of the element. */
  constructor(element: HTMLElement) {
    this.#probe = document.createElement("i");
    this.#probe.hidden = true;
    element.append(this.#probe);
  }

  get palette(): LogViewPalette {
    const isDark = matchMedia("(prefers-color-scheme: dark)").matches;
    const theme = `${isDark} ${document.documentElement.dataset.theme}`;
    if (this.#palette !== undefined && theme === this.#theme) return this.#palette;
    this.#theme = theme;
    const style = getComputedStyle(this.#probe);
    const colors = names.map((name) => {
      this.#probe.style.color = `var(--${name})`;
      return [name, style.color] as const;
    });
    this.#palette = { ...(Object.fromEntries(colors) as Record<ColorName, string>), font: style.fontFamily };
    return this.#palette;
  }
}

export function paletteColorFor(palette: LogViewPalette, kind: number): string {
  return palette[`kind-${((kind - 1) % 6) + 1}` as ColorName];
}
