/** Reports records that arrive after the grace period of a window or a join. */
import type { Builder } from "./builder.ts";

export function addLateRecordListener({ topology }: Builder, report: (reason: string) => void): void {
  topology.lateListeners.push(report);
}
