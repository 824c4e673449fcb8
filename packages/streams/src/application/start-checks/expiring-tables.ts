/**
 * Refuses tables that would lack their quiet rows. A global table reads its topic at each start. Any other table has a
 * changelog, so it needs the old records only at its first start.
 */
import { readRanges, requireLastingTopic } from "@samsa/client/internals";
import type { StartingApplication } from "../../event-sourcing/start-checks.ts";

export async function checkTableTopics({
  kafka,
  topology,
  applicationId,
  logger,
  deadline,
}: StartingApplication): Promise<void> {
  const admin = kafka.admin();
  const isNew = async (name: string): Promise<boolean> =>
    (await admin.groups.offsets(applicationId, deadline.remaining)).every(({ topic }) => topic !== name);
  const checks = Array.from(topology.tableTopics, async ([name, kind]) => {
    const hasLostRecords = (await readRanges(admin, name, deadline.remaining)).some(({ start }) => start > 0);
    if (kind === "table" && !(hasLostRecords && (await isNew(name)))) return;
    const topic = { name, hasLostRecords, needsHistory: false, hasLatestRows: true, wasMissing: false };
    await requireLastingTopic(kafka, topic, logger, deadline.remaining);
  });
  await Promise.all(checks);
}
