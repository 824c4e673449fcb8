/** Prompts for a confirmation. */
import { readLines } from "./lines.ts";
import type { Terminal } from "./terminal.ts";

/** Returns false if the input is not a terminal. */
export async function promptForConfirmation(terminal: Terminal, prompt: string): Promise<boolean> {
  if (!terminal.isTyped) return false;
  terminal.writeMessage(`${prompt} (yes or no)`);
  for await (const line of readLines(terminal.input)) return /^y(es)?$/i.test(line.toString().trim());
  return false;
}
