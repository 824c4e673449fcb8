/** Decides whether a redriven record can have its original time, from which the retention of its topic counts. */
import type { Kafka } from "@samsa/client";
import { permittedTopics } from "@samsa/client/internals";

/** A record must stay for this time, or for half of a shorter retention, so that a stopped reader still gets it. */
const remainingMsMin = 86_400_000;

/** Kafka's defaults apply if the user may not read the settings. */
const defaults = {
  "cleanup.policy": "delete",
  "retention.ms": "604800000",
  "message.timestamp.before.max.ms": "Infinity",
  "message.timestamp.after.max.ms": "3600000",
};

export interface TimestampLimits {
  readonly ageMsMax: number;
  readonly aheadMsMax: number;
}

export async function readTimestampLimits(kafka: Kafka, name: string): Promise<TimestampLimits> {
  const isPermitted = (await permittedTopics(kafka, [name], "DESCRIBE_CONFIGS")).has(name);
  const [found] = isPermitted ? await kafka.admin().configs.describe([{ type: "topic", name }]) : [];
  const setting = (key: keyof typeof defaults): string =>
    found?.configs?.find((each) => each.name === key)?.value ?? defaults[key];
  const retentionMs = setting("cleanup.policy").includes("delete") ? Number(setting("retention.ms")) : -1;
  const acceptedMs = Number(setting("message.timestamp.before.max.ms"));
  const limitMs = retentionMs < 0 ? acceptedMs : Math.min(retentionMs, acceptedMs);
  return {
    ageMsMax: limitMs - Math.min(remainingMsMin, limitMs / 2),
    aheadMsMax: Number(setting("message.timestamp.after.max.ms")),
  };
}
