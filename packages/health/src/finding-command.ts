/** The command of a finding, for the command line and the console. Browsers load this file. */
import type { HealthFinding } from "./checks/finding.ts";

/** These commands work on local files, and refuse the options of a connection. */
const localCommands: readonly string[] = ["samsa security ", "samsa truncated-records "];

export function isLocalCommand(line: string): boolean {
  return localCommands.some((start) => line.startsWith(start));
}

/** Whether the message of a source names `samsa connect repair` as its remedy. A restart does not help then. */
export const advisesRepair = (message: string): boolean => message.includes("samsa connect repair");

export function connectorToRepair({ command, problems = [] }: HealthFinding): string | undefined {
  const advising = problems.find(({ owner, details }) => owner.kind === "connector" && details.some(advisesRepair));
  const [, quoted] = /^samsa connect repair (.*)$/s.exec(command ?? "") ?? [];
  return advising?.owner.name ?? quoted?.replace(/^'(.*)'$/s, "$1").replaceAll("'\\''", "'");
}
