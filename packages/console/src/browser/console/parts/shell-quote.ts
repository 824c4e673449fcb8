/** Writes commands for a POSIX shell. */

/** A secret is never shown. The shell takes it from a variable, and refuses the command if that is not set. */
export type ShellWord = string | { readonly prefix: string; readonly variable: string };

/** `line` is quoted already. `input` is the text for the command's standard input. */
export function formatShellCommand(line: string, words: readonly ShellWord[], input?: string): string {
  const quoted = words.map((word) =>
    typeof word === "string" ? shellQuote(word) : `${shellQuote(word.prefix)}"\${${word.variable}:?}"`,
  );
  const command = [line, ...quoted].join(" ");
  return input === undefined ? command : `printf '%s\\n' ${shellQuote(input)} | ${command}`;
}

/** Quotes the text for a shell if necessary. */
export function shellQuote(text: string): string {
  return /^[\w./:@%+=,-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
