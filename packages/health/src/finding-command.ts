/** The command of a finding, for the command line and the console. Browsers load this file. */

/** These commands work on local files, and refuse the options of a connection. */
const localCommands: readonly string[] = ["samsa security ", "samsa truncated-records "];

export function isLocalCommand(line: string): boolean {
  return localCommands.some((start) => line.startsWith(start));
}
