/** A modal dialog. Escape, or a click outside, closes it without a change. */
import { type KeyboardEvent, type MouseEvent, type ReactNode, useEffect, useId, useRef } from "react";

interface DialogProps {
  readonly title: string;
  readonly close: () => void;
  readonly children: ReactNode;
}

export function Dialog({ title, close, children }: DialogProps) {
  const element = useRef<HTMLDialogElement>(null);
  const titleId = useId();
  /** A text selection that is released outside also counts as a click there. */
  const isPressedOutside = useRef(false);
  useEffect(() => {
    const dialog = element.current;
    dialog?.showModal();
    return () => dialog?.close();
  }, []);
  return (
    // The dialog itself has the keyboard's way out: Escape.
    // biome-ignore lint/a11y/useKeyWithClickEvents: a click beside the dialog is one more way, for the pointer
    <dialog
      ref={element}
      aria-labelledby={titleId}
      onClose={close}
      onPointerDown={({ target }) => {
        isPressedOutside.current = target === element.current;
      }}
      onClick={({ target }) => isPressedOutside.current && target === element.current && close()}
      onClickCapture={ignoreSecondSubmitClick}
      onKeyDownCapture={ignoreHeldEnter}
    >
      <div className="dialog">
        <h2 id={titleId}>{title}</h2>
        {children}
      </div>
    </dialog>
  );
}

/** A quick write has ended before the second click of a double click, so its button is enabled again. */
function ignoreSecondSubmitClick(event: MouseEvent): void {
  if (event.detail > 1 && (event.target as Element).closest('button[type="submit"]') !== null) event.preventDefault();
}

function ignoreHeldEnter(event: KeyboardEvent): void {
  const isLineFeed = event.target instanceof HTMLTextAreaElement && !event.ctrlKey && !event.metaKey;
  if (!event.repeat || event.key !== "Enter" || isLineFeed) return;
  event.preventDefault();
  event.stopPropagation();
}
