/** The state that the connections of one listener share. */
import type { Clock, Logger } from "@samsa/env";
import type { Principal } from "../authorization/authorizer.ts";
import type { FaultInjector } from "../faults/fault-injector.ts";
import type { ListenerRole } from "../handlers/client-connection.ts";
import type { RequestHandler } from "../handlers/handler.ts";
import type { NodeServices } from "../handlers/node-services.ts";
import type { LoginCounts } from "../logins/connection-login.ts";
import type { RequestCounters } from "../metrics/request-counters.ts";
import type { ClientQuotas } from "../quotas/client-quotas.ts";
import type { PartialRequestLimiter } from "./partial-requests.ts";
import type { SharedRequestLimits } from "./waiting-requests.ts";

export interface ListenerContext extends SharedRequestLimits {
  readonly name: string;
  readonly role: ListenerRole;
  /** The handlers by API key. */
  readonly handlers: ReadonlyMap<number, RequestHandler>;
  readonly logger: Logger;
  readonly clock: Clock;
  /** Shared by all listeners of the node. */
  readonly counters: RequestCounters;
  readonly loginCounts: LoginCounts;
  /** Returns the principal of a client's certificate. Undefined if certificates do not authenticate clients. */
  readonly identify?: ((certificate: Buffer | undefined) => Principal) | undefined;
  /** Undefined if clients need no authentication. */
  readonly logins?: UnauthenticatedClientLimits | undefined;
  /** Undefined if no quotas apply to clients. */
  readonly quotas?: ClientQuotas | undefined;
  /** Only the broker listeners of `startNode` have faults. */
  readonly faults?: FaultInjector | undefined;
  /** `current` is set before the listener opens. */
  readonly services: { readonly current: NodeServices | undefined };
  /** While false, requests wait. */
  readonly open: boolean;
  /** While true, a request closes its connection. */
  isSuspended?: boolean;
}

/** Bounds on clients that are not authenticated. */
export interface UnauthenticatedClientLimits {
  /** `sasl.server.max.receive.size` */
  readonly frameBytesMax: number;
  /** The memory of their frames, over all listeners. */
  readonly partialFrames: PartialRequestLimiter;
}
