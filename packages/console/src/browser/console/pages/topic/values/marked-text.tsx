/** Text from records, with invisible characters replaced by their names. */
import type { MarkedTextSpan } from "./record-text.ts";

export function TextWithControlCharacters({ parts }: { readonly parts: readonly MarkedTextSpan[] }) {
  return (
    <bdi>
      {parts.map(({ text, mark }, at) =>
        mark === undefined ? (
          text
        ) : (
          <span
            // biome-ignore lint/suspicious/noArrayIndexKey: the parts of one value never move
            key={at}
            className="text-mark"
            title={mark === "byte" ? "A byte that is not valid UTF-8" : "A character"}
          >
            {text}
          </span>
        ),
      )}
    </bdi>
  );
}
