/** The metrics and the readiness of a node with several brokers. */
import { coreOfBroker } from "@samsa/metadata/node-brokers";
import { familiesOfCore, joinFamilies } from "../watching/metric-families.ts";
import type { MonitoringOptions } from "../watching/monitoring-server.ts";
import type { MetricsPage, ReadinessOptions, RemoteBrokerView } from "./broker-view.ts";

type Watched = MonitoringOptions["node"];

/** `further` can grow while the node starts. A broker that does not respond has no metrics, and the node is not ready. */
export function watchAllBrokers(first: Watched, further: readonly RemoteBrokerView[]): Watched {
  async function* joined(page: MetricsPage, pieces: AsyncIterable<string>): AsyncIterable<string> {
    const pages = await Promise.all([familiesOfCore(pieces, 1), ...further.map((each) => each.call("metrics", page))]);
    yield* joinFamilies(pages.filter((each) => each !== undefined));
  }
  const withFurther = (page: MetricsPage, pieces: AsyncIterable<string> | undefined) =>
    pieces === undefined || further.length === 0 ? pieces : joined(page, pieces);
  return {
    metrics: (process) => withFurther("node", first.metrics(process)),
    clientMetrics: () => withFurther("clients", first.clientMetrics()),
    async reasonsAgainstReadiness(options) {
      const all = [first.reasonsAgainstReadiness(options), ...further.map((each) => reasonsOf(each, options))];
      return (await Promise.all(all)).flat();
    },
  };
}

async function reasonsOf(broker: RemoteBrokerView, options: ReadinessOptions): Promise<string[]> {
  const reasons = (await broker.call("reasonsAgainstReadiness", options)) ?? ["The broker does not respond."];
  return reasons.map((reason) => `Core ${coreOfBroker(broker.brokerId)}: ${reason}`);
}
