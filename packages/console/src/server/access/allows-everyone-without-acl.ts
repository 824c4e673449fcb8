/**
 * Whether everybody may do what no rule is about (`allow.everyone.if.no.acl.found`). Brokers only report that this key
 * is set, and not its value.
 */
import { type Admin, KafkaError } from "@samsa/client";

const key = "allow.everyone.if.no.acl.found";

/** Returns null if it cannot be known. */
export async function allowsEveryoneWithoutAcl(admin: Admin): Promise<boolean | null> {
  try {
    const { brokers } = await admin.cluster.describe();
    const resource = { type: "broker", name: String(brokers[0]?.id ?? "") } as const;
    const [described] = await admin.configs.describe([resource], { keys: [key] });
    if (described?.configs === undefined) return null;
    const config = described.configs.find(({ name }) => name === key);
    if (config === undefined) return false;
    return config.value === null ? null : config.value.toLowerCase() === "true";
  } catch (error) {
    if (!KafkaError.is(error)) throw error;
    return null;
  }
}
