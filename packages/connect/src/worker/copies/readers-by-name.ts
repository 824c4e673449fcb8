/** Finds the readers of a source's topics that need its rows again after a column was renamed. */
import type { ReadersByName } from "../../connector/rows/former-names.ts";
import { fetchGroupOffsets } from "../../connector/topics/group-offsets.ts";
import type { WorkerContext } from "../connector-setup.ts";
import { listCopyNames } from "./find-copies.ts";

const sqlGroupPrefix = "_samsa-sql-";

export function createReadersByName(setup: WorkerContext): ReadersByName {
  const { kafka } = setup;
  return {
    async findCopied(topics) {
      const copies = await listCopyNames(setup, topics);
      return topics.filter((_, at) => copies[at]?.length);
    },
    async findConsumed(topics) {
      const consumed = new Set<string>();
      for (const { groupId } of await kafka.admin().groups.list()) {
        if (groupId.startsWith(sqlGroupPrefix)) continue;
        for (const { topic } of await fetchGroupOffsets(kafka, groupId)) consumed.add(topic);
      }
      return topics.filter((topic) => consumed.has(topic));
    },
  };
}
