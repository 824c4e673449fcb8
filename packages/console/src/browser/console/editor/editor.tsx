/**
 * A text area with line numbers, a marked error and completion. A copy of the text behind it has the numbers and the
 * marks, and determines the height, so the two never scroll apart. An editor library would be ten times as large, and
 * needs inline styles, which the content security policy forbids.
 */
import { type KeyboardEvent, type ReactNode, type RefObject, useId, useState } from "react";
import { type TextPosition, textPositionAtOffset } from "./text-position.ts";
import "./editor.css";

export interface EditorCompletions {
  /** The offset of the word that an option replaces. */
  readonly from: number;
  readonly options: readonly { readonly text: string; readonly detail: string }[];
}

interface EditorProps {
  readonly label: string;
  readonly value: string;
  readonly change: (text: string) => void;
  readonly error: TextPosition | undefined;
  /** `isRequested`: by Ctrl+Space, not by typing. */
  readonly complete?: (text: string, caret: number, isRequested: boolean) => EditorCompletions;
  /** Called on Ctrl+Enter, and only once while the keys are held. */
  readonly submit?: () => void;
  readonly placeholder?: string;
  readonly ref?: RefObject<HTMLTextAreaElement | null>;
}

export function CodeEditor({ label, value, change, error, complete, submit, placeholder, ref }: EditorProps) {
  const listId = useId();
  const [open, setOpen] = useState<
    EditorCompletions & { readonly area: HTMLTextAreaElement; readonly caret: number }
  >();
  /** -1 until an arrow key is pressed, so that Enter still begins a line. */
  const [active, setActive] = useState(-1);
  const suggest = (area: HTMLTextAreaElement, isRequested: boolean): void => {
    const caret = area.selectionStart;
    const completions = complete?.(area.value, caret, isRequested);
    setOpen(completions?.options.length ? { ...completions, area, caret } : undefined);
    setActive(-1);
  };
  const accept = (index: number): void => {
    const option = open?.options[index];
    if (open === undefined || option === undefined) return;
    open.area.setSelectionRange(open.from, open.caret);
    // Unlike a new value, this keeps the browser's history for undo.
    document.execCommand("insertText", false, option.text);
    setOpen(undefined);
  };
  const onKeyDown = (event: KeyboardEvent<HTMLTextAreaElement>): void => {
    const { key, ctrlKey, metaKey, shiftKey } = event;
    const count = open?.options.length ?? 0;
    if (key === "Enter" && (ctrlKey || metaKey)) {
      setOpen(undefined);
      if (!event.repeat) submit?.();
    } else if (key === " " && ctrlKey) suggest(event.currentTarget, true);
    else if (count === 0) return;
    else if (key === "ArrowDown") setActive((active + 1) % count);
    else if (key === "ArrowUp") setActive((active <= 0 ? count : active) - 1);
    else if ((key === "Tab" && !shiftKey) || (key === "Enter" && active >= 0)) accept(Math.max(0, active));
    else if (key === "Escape") setOpen(undefined);
    else return;
    event.preventDefault();
  };
  const lines = value.split("\n");
  const listLine = open && textPositionAtOffset(value, open.from);
  return (
    <div className="editor">
      <div className="editor-lines">
        {lines.map((line, index) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: a line is identified by its number
          <div key={index} className={error?.line === index + 1 ? "has-error" : undefined}>
            <span aria-hidden="true">{error?.line === index + 1 ? withMark(line, error.column) : line}</span>
            {open !== undefined && listLine?.line === index + 1 && (
              <div
                id={listId}
                role="listbox"
                aria-label="Completions"
                style={{ "--column": listLine.column } as object}
              >
                {open.options.map(({ text, detail }, at) => (
                  <div
                    key={text}
                    id={`${listId}-${at}`}
                    role="option"
                    tabIndex={-1}
                    aria-selected={at === active}
                    onMouseDown={(event) => {
                      // The text area keeps the focus.
                      event.preventDefault();
                      accept(at);
                    }}
                  >
                    {text} <span className="quiet">{detail}</span>
                  </div>
                ))}
              </div>
            )}
          </div>
        ))}
      </div>
      <textarea
        {...{ ref, value, placeholder, onKeyDown }}
        aria-label={label}
        aria-invalid={error !== undefined}
        aria-autocomplete={complete && "list"}
        aria-controls={open && listId}
        aria-activedescendant={open && active >= 0 ? `${listId}-${active}` : undefined}
        spellCheck={false}
        autoCapitalize="off"
        autoCorrect="off"
        onChange={({ target }) => {
          change(target.value);
          suggest(target, false);
        }}
        onSelect={({ currentTarget }) =>
          setOpen((before) => (before?.caret === currentTarget.selectionEnd ? before : undefined))
        }
        onBlur={() => setOpen(undefined)}
      />
    </div>
  );
}

/** Marks the word at the column, or the space after the line. */
function withMark(line: string, column: number): ReactNode {
  const rest = line.slice(column - 1);
  const [word = ""] = /^(?:"?[\w.]+"?|.)/u.exec(rest) ?? [];
  return (
    <>
      {line.slice(0, column - 1)}
      <mark>{word || " "}</mark>
      {rest.slice(word.length)}
    </>
  );
}
