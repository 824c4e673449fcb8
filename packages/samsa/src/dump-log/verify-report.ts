/** Formats the report of `dump-log --verify`: one line for each finding, then how much was checked. */
import type { LogVerificationFinding, LogVerificationReport } from "@samsa/log/inspect";

export function formatVerificationReport(found: LogVerificationReport): string[] {
  const { problems, notes, omitted } = found;
  const lines = [
    ...notes.map((finding) => `note: ${findingText(finding)}`),
    ...problems.map((finding) => `wrong: ${findingText(finding)}`),
  ];
  if (omitted > 0) lines.push(`wrong: and ${omitted} more`);
  lines.push(
    `${found.partitions} partitions, ${found.segments} segments, ${found.batches} batches, ${found.records} records, ${found.bytes} bytes, ` +
      `${found.indexEntries} index entries, ${found.smallFiles} other files`,
    problems.length === 0 ? "no errors found" : `${problems.length + omitted} problems`,
  );
  return lines;
}

function findingText({ file, position, offset, what }: LogVerificationFinding): string {
  const locations = [...(position < 0 ? [] : [`position ${position}`]), ...(offset < 0 ? [] : [`offset ${offset}`])];
  return `${file}: ${locations.length === 0 ? "" : `${locations.join(", ")}: `}${what}`;
}
