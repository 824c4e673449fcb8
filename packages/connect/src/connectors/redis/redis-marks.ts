/** Counts the written batches in a hash. Redis saves and replicates commands in order, so it loses counts with the rows. */
import type { Logger } from "@samsa/env";
import type { Redis } from "ioredis";
import type { TargetMark, TargetMarks } from "../../connector/rows/target-mark.ts";

export const batchCountsRedisKey = "samsa:batches";

/** The rows can be written in spite of these errors. A full server still accepts deletions. */
const refusals = /^(?:NOPERM|MOVED|ASK|OOM|WRONGTYPE|ERR unknown command)/;

export function createRedisMarks(redis: Redis, logger: Logger): TargetMarks {
  let isForbidden = false;
  return {
    written: new Set(),
    describeLoss: () =>
      "Redis was emptied, or has restarted or failed over, and may lack changes that the sink has written.",
    async advance(_target, writer, batches) {
      if (isForbidden) return batches === 0 ? readServerMark(redis) : {};
      try {
        if (batches === 0) return { batches: Number(await redis.hget(batchCountsRedisKey, writer)) };
        return { batches: await redis.hincrby(batchCountsRedisKey, writer, batches) };
      } catch (error) {
        const { message } = error as Error;
        if (!refusals.test(message)) throw error;
        if (message.startsWith("OOM")) return {};
        isForbidden ||= batches > 0;
        if (isForbidden)
          logger.warn(`The sink cannot write ${batchCountsRedisKey}, so it may not notice lost keys: ${message}`);
        return readServerMark(redis);
      }
    },
  };
}

/** Without the counts, a restart is taken as a loss unless the server has an append-only file. */
async function readServerMark(redis: Redis): Promise<TargetMark> {
  const info = await redis.info().catch(() => "");
  return info.includes("aof_enabled:0") ? { id: /^run_id:(\w+)/m.exec(info)?.[1] } : {};
}
