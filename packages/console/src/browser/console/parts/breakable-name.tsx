/** A name such as `shop.public.order_items`. Browsers take it for one word, and would break it at any letter. */
import { Fragment } from "react";

/** After a separator, and before a capital letter that begins a word. */
const wordBoundary = /(?<=[._:/])(?![._:/])|(?<=\p{Ll})(?=\p{Lu})/u;

export function BreakableName({ name }: { readonly name: string }) {
  return name.split(wordBoundary).map((word, index) => (
    // biome-ignore lint/suspicious/noArrayIndexKey: the words have no state
    <Fragment key={index}>
      {index > 0 && <wbr />}
      {word}
    </Fragment>
  ));
}
