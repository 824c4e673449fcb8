/** A further broker's end of the IPC channel to the process of its node. */
import type { Clock } from "@samsa/env";
import { isWindows } from "@samsa/env/platform";
import { PeerRequests } from "../process/peer-requests.ts";
import type { BrokerView } from "./broker-view.ts";
import type {
  BrokerViewCall,
  FurtherBrokerSetup,
  MessageFromFurtherBroker,
  MessageToFurtherBroker,
  ServersOfNode,
} from "./core-messages.ts";
import { KnownCores } from "./known-cores.ts";

export class NodeChannel {
  readonly cores: KnownCores = new KnownCores((addresses) => send({ kind: "addresses", addresses }));
  readonly setup: Promise<FurtherBrokerSetup>;
  /** Undefined until the node's servers have started. */
  servers: ServersOfNode | undefined;
  readonly #firstServers = Promise.withResolvers<void>();
  #served: { readonly view: BrokerView; serversChanged(): void } | undefined;

  constructor(clock: Clock) {
    const setup = Promise.withResolvers<FurtherBrokerSetup>();
    this.setup = setup.promise;
    const requests = new PeerRequests<BrokerViewCall, unknown>({
      clock,
      send,
      respond: async ({ method, args }) => this.#served && Reflect.apply(this.#served.view[method], undefined, args),
    });
    process.on("message", (message: MessageToFurtherBroker) => {
      if (message.kind === "setup") setup.resolve(message.setup);
      else if (message.kind === "servers") this.#receiveServers(message.servers);
      else if (message.kind === "other cores") this.cores.update(message.others);
      else if (message.kind === "ping") send({ kind: "pong" });
      else void requests.receive(message);
    });
    // A clean stop would wait for the dead node's controller, and keep the directories from the node's next start. On
    // Windows the node closes the channel to ask for a clean stop.
    if (!isWindows) process.on("disconnect", () => process.kill(process.pid, "SIGKILL"));
    send({ kind: "loaded" });
  }

  serve(view: BrokerView, serversChanged: () => void): void {
    this.#served = { view, serversChanged };
  }

  /** Resolves when `servers` is known. */
  whenServersHaveStarted(): Promise<void> {
    return this.#firstServers.promise;
  }

  #receiveServers(servers: ServersOfNode): void {
    this.servers = servers;
    this.#firstServers.resolve();
    this.#served?.serversChanged();
  }
}

/** An error means that the node's process has ended. */
function send(message: MessageFromFurtherBroker): void {
  process.send?.(message, undefined, undefined, () => {});
}
