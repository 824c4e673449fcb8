/** Finds the groups that read a topic, by their offsets and by the partitions of their members. */
import type { Admin } from "@samsa/client";
import { resultOrKafkaError } from "../terminal/output.ts";

/** Returns the groups by topic, among those that the user may describe. */
export async function findReadingGroups(admin: Admin, topics: readonly string[]): Promise<Map<string, string[]>> {
  const listed = await admin.groups.list();
  const readers = new Map(topics.map((topic) => [topic, new Set<string>()]));
  const add = (groupId: string, partitions: readonly { readonly topic: string }[]): void => {
    for (const { topic } of partitions) readers.get(topic)?.add(groupId);
  };
  const { share = [], others = [] } = Object.groupBy(listed, ({ type }) =>
    type.toLowerCase() === "share" ? "share" : "others",
  );
  const running = others.filter(({ state }) => state !== "Empty");
  const [committed, described] = await Promise.all([
    admin.groups.offsetsOf(others.map(({ groupId }) => groupId)),
    admin.groups.describe(running.map(({ groupId }) => groupId)),
    ...share.map(async ({ groupId }) => {
      const offsets = await resultOrKafkaError(admin.shareGroups.offsets(groupId));
      if (Array.isArray(offsets)) add(groupId, offsets);
    }),
  ]);
  for (const { groupId, offsets = [] } of committed) add(groupId, offsets);
  for (const { groupId, members = [] } of described) for (const { partitions } of members) add(groupId, partitions);
  return new Map(Array.from(readers, ([topic, groups]) => [topic, [...groups].sort()]));
}
