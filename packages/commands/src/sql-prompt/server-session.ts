/** The server's session in which a prompt runs a transaction. It expires there unless it is renewed. */

import type { SqlRestClient, SqlSessionState } from "./sql-service.ts";

const renewalIntervalMs = 3000;

export class ServerSession {
  readonly id: string;
  readonly #service: SqlRestClient;
  #renewal: NodeJS.Timeout | undefined;

  private constructor(service: SqlRestClient, id: string) {
    this.id = id;
    this.#service = service;
  }

  static async open(service: SqlRestClient, state: SqlSessionState, signal: AbortSignal): Promise<ServerSession> {
    return new ServerSession(service, await service.openSession(state, signal));
  }

  /** Called before a statement. Requests then follow each other on one connection, so a load balancer keeps the server. */
  stopRenewing(): void {
    clearInterval(this.#renewal);
  }

  /** Called after a statement. The next one reports a lost session. */
  renew(): void {
    this.stopRenewing();
    const check = (): void => void this.#service.checkSession(this.id).catch(() => {});
    this.#renewal = setInterval(check, renewalIntervalMs).unref();
  }
}
