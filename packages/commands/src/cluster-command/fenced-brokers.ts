/** The brokers that are registered but down, which most responses leave out. */
import { type Admin, KafkaError } from "@samsa/client";

type Broker = Awaited<ReturnType<Admin["cluster"]["describe"]>>["brokers"][number];

/** Returns none before Kafka 4.0, which does not report them. */
export async function listFencedBrokers({ cluster }: Pick<Admin, "cluster">): Promise<Broker[]> {
  try {
    return (await cluster.describe({ includeFenced: true })).brokers.filter(({ isFenced }) => isFenced);
  } catch (error) {
    if (KafkaError.is(error) && error.code === "UNSUPPORTED_VERSION") return [];
    throw error;
  }
}
