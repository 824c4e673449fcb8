/** For buttons outside dialogs. A quick write has ended before the second click of a double click, or before a held key repeats. */
import type { ComponentProps } from "react";

export function singleClickButtonProps(action: () => void): Pick<ComponentProps<"button">, "onClick" | "onKeyDown"> {
  return {
    onClick: ({ detail }) => detail <= 1 && action(),
    onKeyDown: (event) => event.repeat && event.key === "Enter" && event.preventDefault(),
  };
}
