/** Creates a keyed topic, or gives an existing topic its index. An existing topic keeps its retention and its producers. */
import type { Logger } from "@samsa/env";
import { permittedTopics } from "../admin/access/permission-checks.ts";
import { noRetention } from "../admin/keep-records.ts";
import type { Deadline } from "../cluster/deadline.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import { indexSetting, offersReadKey } from "./read-pages.ts";

export async function prepareKeyedTopic(kafka: Kafka, name: string, logger: Logger, deadline: Deadline): Promise<void> {
  const { topics } = kafka.admin();
  const [found] = await topics.describe([name], deadline.remaining);
  const hasIndexes = await offersReadKey(kafka.cluster, deadline);
  if (found?.error?.code === "UNKNOWN_TOPIC_OR_PARTITION") {
    const options = { ...deadline.remaining, waitForQuota: "within-timeout" } as const;
    const create = async (configs: Record<string, string>): Promise<KafkaError | undefined> =>
      (await topics.tryCreate([{ name, configs: { ...noRetention, ...configs } }], options))[0]?.error;
    let error = await create(hasIndexes ? { [indexSetting]: "strict" } : {});
    // The controller of a mixed cluster may not know the setting.
    if (error?.code === "INVALID_CONFIG") error = await create({});
    if (error === undefined) return;
    if (error.code !== "TOPIC_ALREADY_EXISTS") throw error;
  } else if (found?.error !== undefined && !found.error.retriable) throw found.error;
  if (hasIndexes)
    await enableIndex(kafka, name, deadline).catch((error: unknown) => {
      if (KafkaError.is(error) && (error.retriable || error.code === "CLOSED")) throw error;
      const remedy = `samsa configs alter topic ${name} ${indexSetting}=on`;
      logger.warn(`The topic ${name} has no key index, so reads scan it and append fails. Run: ${remedy}`, { error });
    });
}

async function enableIndex(kafka: Kafka, name: string, deadline: Deadline): Promise<void> {
  // Brokers log each denial, and most applications may not see the settings of a topic that has its index.
  if (!(await permittedTopics(kafka, [name], "DESCRIBE_CONFIGS")).has(name)) return;
  const { configs } = kafka.admin();
  const resource = { type: "topic", name } as const;
  const [described] = await configs.describe([resource], { ...deadline.remaining, keys: [indexSetting] });
  if (described?.error !== undefined) throw described.error;
  // A topic that does not have the setting is described without it.
  if (described?.configs.some((each) => each.name === indexSetting && each.value !== "off")) return;
  const [altered] = await configs.alter([{ ...resource, set: { [indexSetting]: "on" } }], deadline.remaining);
  if (altered?.error !== undefined) throw altered.error;
}
