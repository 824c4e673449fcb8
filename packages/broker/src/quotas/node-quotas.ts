/** All quotas that a node enforces. */
import type { Clock } from "@samsa/env";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import type { MetadataImage } from "@samsa/metadata/image";
import type { ListenerRole } from "../handlers/client-connection.ts";
import { ClientQuotas } from "./client-quotas.ts";
import { ConnectionRateQuotas } from "./connection-rates.ts";

export class NodeQuotas {
  /** For the brokers' listeners: on controllers' listeners requests have no quotas. */
  readonly clients: ClientQuotas = new ClientQuotas();
  readonly connections: Readonly<Record<ListenerRole, ConnectionRateQuotas>>;

  constructor(clock: Clock) {
    this.connections = { broker: new ConnectionRateQuotas(clock), controller: new ConnectionRateQuotas(clock) };
  }

  /** `config`: the configuration in effect with this image. */
  update({ clientQuotas }: MetadataImage, config: BrokerConfig): void {
    this.clients.update(clientQuotas);
    for (const rates of Object.values(this.connections)) rates.update(config, clientQuotas);
  }
}
