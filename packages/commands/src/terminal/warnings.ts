/**
 * Prints the client's warnings while a command runs, such as records that cannot be written yet, so that users know why
 * they wait.
 */
import type { Logger } from "@samsa/env";
import type { Terminal } from "./terminal.ts";

export function createTerminalWarningLogger(terminal: Terminal): Logger {
  const logger: Logger = {
    debug() {},
    info() {},
    warn(message, { error, ...fields } = {}) {
      const details = Object.entries(fields).map(([name, value]) => `${name}: ${String(value)}`);
      const shown = details.length === 0 ? message : `${message} (${details.join(", ")})`;
      terminal.writeMessage(error === undefined ? shown : `${shown}: ${String(error)}`);
    },
    error() {},
    child: () => logger,
  };
  return logger;
}
