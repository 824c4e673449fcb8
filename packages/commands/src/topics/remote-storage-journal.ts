/** The journal of a diskless node in `samsa remote-storage`: its state, its requests, and what a start would download. */
import { type JournalStatus, readableDuration, readableSize } from "@samsa/env";

const dayMs = 86_400_000;

export interface DisklessJournalReport extends JournalStatus {
  /** At the average rate since the node's start. */
  readonly writeRequestsPerDay: number;
  readonly readRequestsPerDay: number;
  readonly downloadBytes: number;
}

export function buildDisklessJournalReport(status: JournalStatus): DisklessJournalReport {
  const perDay = (count: number): number => Math.round((count * dayMs) / Math.max(1, status.countedMs));
  return {
    ...status,
    writeRequestsPerDay: perDay(status.writeRequests),
    readRequestsPerDay: perDay(status.readRequests),
    downloadBytes: status.packBytes + status.journalBytes,
  };
}

export function formatDisklessJournalReport(report: DisklessJournalReport): string {
  const count = (value: number): string => value.toLocaleString("en-US");
  const rows = [
    ["Journal", `${report.location}, up to object ${report.lastObject}`],
    ["State", report.problem === null ? "accepts records" : `refuses records: ${report.problem}`],
    ["Not stored yet", readableSize(report.backlogBytes)],
    [
      "Requests a day",
      `${count(report.writeRequestsPerDay)} PUT and LIST, ${count(report.readRequestsPerDay)} GET, at the rate of the last ${readableDuration(report.countedMs)}`,
    ],
    [
      "A start downloads",
      `${readableSize(report.downloadBytes)}: ${readableSize(report.packBytes)} of packs and ${count(report.journalObjects)} journal objects, for a directory of ${readableSize(report.directoryBytes)}`,
    ],
  ];
  return rows.map(([name, value]) => `${`${name}:`.padEnd(19)}${value}\n`).join("");
}
