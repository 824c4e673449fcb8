/** The command that does the same as the page, with a button that copies it. */
import { useState } from "react";
import { shellQuote } from "./shell-quote.ts";

const shownMs = 2000;

interface CommandProps {
  /** The beginning of the command, quoted for a shell; `samsa` by default. */
  readonly line?: string | undefined;
  readonly words: readonly string[];
  /** The line for the command's standard input. */
  readonly input?: string;
}

export function CommandSnippet({ line = "samsa", words, input }: CommandProps) {
  const [isCopied, setCopied] = useState(false);
  const command = [line, ...words.map(shellQuote)].join(" ");
  const text = input === undefined ? command : `printf '%s\\n' ${shellQuote(input)} | ${command}`;
  const copy = async (): Promise<void> => {
    await navigator.clipboard.writeText(text);
    setCopied(true);
    setTimeout(() => setCopied(false), shownMs);
  };
  return (
    <p className="command">
      <code>{text}</code>
      <button type="button" className="button" onClick={() => void copy()}>
        {isCopied ? "Copied" : "Copy"}
      </button>
    </p>
  );
}
