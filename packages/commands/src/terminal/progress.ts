/** Shows the progress of long work on standard error. */
import type { Terminal } from "./terminal.ts";

const intervalMs = 3000;

/** The returned function prints a line now and then, and none for work that ends soon. */
export function createProgressPrinter(terminal: Terminal): (line: string) => void {
  let [last, lastMs] = ["", performance.now()];
  return (line) => {
    if (line === last || performance.now() - lastMs < intervalMs) return;
    [last, lastMs] = [line, performance.now()];
    terminal.writeMessage(line);
  };
}
