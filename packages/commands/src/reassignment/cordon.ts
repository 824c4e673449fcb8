/** Cordons all log directories of a running broker, so that neither new topics nor the balancer use it. */
import type { Admin } from "@samsa/client";

const key = "cordoned.log.dirs";

/** Rejects with `KafkaError`. */
export async function setBrokerCordoned(admin: Admin, broker: number, isCordoned: boolean): Promise<void> {
  const change = isCordoned ? { set: { [key]: "*" } } : { remove: [key] };
  const [outcome] = await admin.configs.alter([{ type: "broker", name: String(broker), ...change }]);
  if (outcome?.error !== undefined) throw outcome.error;
}
