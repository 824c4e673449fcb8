/** The newest values of a topic, which show `samsa produce` what its consumers expect if no registry says so. */
import type { Kafka } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { shapeSample } from "@samsa/values/json-shape";
import { partitionsOf, readTail } from "./consume-tail.ts";

const readMsMax = 2000;

/** Never rejects: the records are sent in any case, so a topic that cannot be read has no values. */
export async function readNewestValues(kafka: Kafka, topic: string): Promise<string[]> {
  const read = async (): Promise<string[]> => {
    // A denied fetch would be logged as a violation.
    const [allowed] = await kafka.admin().acls.authorizedOperations([topic]);
    if (allowed?.error !== undefined || allowed?.operations.has("READ") !== true) return [];
    const partitions = (await partitionsOf(kafka, topic)).slice(0, shapeSample.partitionsMax);
    const values = await readTail(kafka, { partitions }, shapeSample.records, ({ value }) => String(value ?? ""));
    return values.map(String).filter((value) => value !== "");
  };
  const deadline = new Deadline(kafka.cluster.world.clock, readMsMax);
  return await deadline.within(read(), "the topic was not read in time").catch(() => []);
}
