/** A field for a stored text. An input would remove its line breaks, and a plain text area would change them. */
import type { ComponentProps } from "react";
import { applyTextAreaEdit, normalizeLineEnds } from "./text-area-edit.ts";

interface ExactTextAreaProps extends Omit<ComponentProps<"textarea">, "value" | "onChange"> {
  readonly value: string;
  readonly change: (value: string) => void;
}

const rowsMax = 4;

/** Without `rows` it grows with the lines of the text. */
export function LineEndPreservingTextArea({ value, change, ...attributes }: ExactTextAreaProps) {
  const shown = normalizeLineEnds(value);
  return (
    <textarea
      className={attributes.rows === undefined ? "field growing" : "field"}
      rows={shown.split("\n", rowsMax).length}
      spellCheck={false}
      {...attributes}
      value={shown}
      onChange={({ currentTarget }) => change(applyTextAreaEdit(value, currentTarget.value))}
    />
  );
}
