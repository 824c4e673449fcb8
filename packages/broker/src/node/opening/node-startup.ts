/**
 * The state that the steps of a node's start share: their options, and the parts to close again.
 *
 * Invariant: parts are closed in the reverse order of their opening, also if the start fails half way.
 */
import type { BufferPool, World } from "@samsa/env";
import type { Authorizer } from "../../authorization/authorizer.ts";
import type { NodeConfig } from "../../configuration/node-config.ts";
import type { FaultInjector } from "../../faults/fault-injector.ts";
import type { InterNodeSecurity } from "../../other-nodes/inter-node-security.ts";
import type { NodeCertificates } from "../../tls/node-tls.ts";

export interface OpenNodeOptions {
  readonly config: NodeConfig;
  readonly pool: BufferPool;
  readonly authorizer: Authorizer;
  readonly faults?: FaultInjector | undefined;
  readonly clusterId: string;
  /** Rejects if the node is stopped during its start; never resolves. */
  readonly aborted: Promise<never>;
  onFault(error: unknown): void;
}

export interface NodeCloseOptions {
  readonly waitMsMax: number;
}

/** The options, with what the start loads first. */
export interface NodeStartupOptions extends OpenNodeOptions {
  readonly tls: NodeCertificates;
  readonly interNodeSecurity: InterNodeSecurity;
}

type Closer = (closing: NodeCloseOptions) => Promise<void>;

export class NodeStartupContext {
  readonly world: World;
  readonly options: NodeStartupOptions;
  /** In the order of opening; closed from the end. */
  readonly #closers: Closer[] = [];
  /** Rejects if a part of the node fails, or if the node is stopped; never resolves. */
  readonly #broken = Promise.withResolvers<never>();
  #givenUp = false;
  #isStarted = false;

  constructor(world: World, options: NodeStartupOptions) {
    this.world = world;
    this.#broken.promise.catch(() => {});
    options.aborted.catch((error: unknown) => {
      this.#givenUp = true;
      this.#broken.reject(error);
    });
    this.options = {
      ...options,
      onFault: (error) => {
        this.#broken.reject(error);
        options.onFault(error);
      },
    };
  }

  /** The node is stopping, or its start has failed: work in progress is no longer needed. */
  get isGivenUp(): boolean {
    return this.#givenUp;
  }

  /** Settles as `work` does, but rejects if a part of the node fails meanwhile, since `work` may then never settle. */
  unlessBroken<T>(work: Promise<T>): Promise<T> {
    return Promise.race([this.#broken.promise, work]);
  }

  /** The node cannot start although nothing is broken: the operator has to act first. */
  refuse(error: Error): void {
    this.#broken.reject(error);
    if (this.#isStarted) this.options.onFault(error);
  }

  started(): void {
    this.#isStarted = true;
  }

  /** Registers how to close the part that was just opened. It is closed before all parts that were opened earlier. */
  closeWith(closer: Closer): void {
    this.#closers.push(closer);
  }

  /** Closes all open parts, the last one first. If one fails to close, the others are closed all the same. */
  async close(closing: NodeCloseOptions): Promise<void> {
    this.#givenUp = true;
    for (let closer = this.#closers.pop(); closer !== undefined; closer = this.#closers.pop()) {
      try {
        await closer(closing);
      } catch (error) {
        this.world.logger.error("A component of the node failed to close during the shutdown", { error });
      }
    }
  }
}
