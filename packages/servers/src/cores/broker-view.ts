/** What the monitoring port and the console read from each broker of a node. */
import type { KafkaNode } from "@samsa/broker";
import type { MetricFamilies } from "../watching/metric-families.ts";

export type MetricsPage = "node" | "clients";
export type ReadinessOptions = Parameters<KafkaNode["reasonsAgainstReadiness"]>[0];
export type PartitionInspector = Pick<KafkaNode, "inspectAcquired" | "inspectSegments" | "inspectStored">;

export interface BrokerView extends PartitionInspector {
  /** Each sample has the label `core`. Undefined unless the broker runs. */
  metrics(page: MetricsPage): Promise<MetricFamilies | undefined>;
  reasonsAgainstReadiness(options: ReadinessOptions): readonly string[];
}

/** Resolves to undefined if the broker's process does not run, or does not respond in time. */
export type RemoteResult<Method extends keyof BrokerView> = Promise<
  Awaited<ReturnType<BrokerView[Method]>> | undefined
>;

/** The view of a broker in another process. */
export interface RemoteBrokerView {
  readonly brokerId: number;
  call<Method extends keyof BrokerView>(method: Method, ...args: Parameters<BrokerView[Method]>): RemoteResult<Method>;
}
