/**
 * The parts of the client that not every program needs, under the name `#parts`. Web pages load them when they are first
 * used (`parts-of-pages.ts`).
 */
import { ClientKeys } from "../keys/client-keys.ts";
import { TopicTable } from "../table/topic-table.ts";

export { Admin } from "../admin/admin.ts";
export { explainWait } from "../admin/groups/explain-wait.ts";
export { GroupMember } from "../consumer/group/classic/group-member.ts";
export { DeadLetterWriter } from "../dead-letters/dead-letter-writer.ts";
export { FencedWriter } from "../producer/fenced-writer.ts";
export { Producer } from "../producer/producer.ts";
export { Queue } from "../queue/queue.ts";
export { ShareConsumer } from "../share-consumer/share-consumer.ts";

export const loadTableClass = async (): Promise<typeof TopicTable> => TopicTable;
export const loadKeysClass = async (): Promise<typeof ClientKeys> => ClientKeys;
