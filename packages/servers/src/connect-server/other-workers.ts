/** Requests to the other workers of the group, with the credentials of the user who has queried this one. */

import { ConnectError, type WorkerAddress } from "@samsa/connect";
import type { TlsOptions } from "@samsa/env";
import { parseRoundedJson } from "@samsa/values";
import {
  type ForwardedResponse,
  type ForwardedUser,
  ForwardingError,
  forwardRequest,
  type RequestToForward,
} from "../http-security/forward-request.ts";

export const jsonMediaType = "application/json";
/** A request with this header is not forwarded again. */
export const connectForwardedHeader = "samsa-connect-forwarded";

/** As long as a change may take. */
const changeMsMax = 60_000;
/** Longer than a worker needs, unless it is frozen or lost. */
const lookMsMax = 2000;

export class PeerWorkerClient {
  readonly #tls: (() => TlsOptions) | undefined;

  /** `tls`: the trusted certificates; undefined for workers without HTTPS. */
  constructor(tls: (() => TlsOptions) | undefined) {
    this.#tls = tls;
  }

  /** Rejects with ConnectError if the worker does not respond. */
  async passOn(
    request: RequestToForward,
    body: string,
    { workerId, url }: WorkerAddress,
    user: ForwardedUser,
  ): Promise<ForwardedResponse> {
    try {
      return await this.#request(request, body, { url, timeoutMs: changeMsMax }, user);
    } catch (error) {
      if (!(error instanceof ForwardingError)) throw error;
      throw new ConnectError(503, `The request could not be forwarded to the worker ${workerId}: ${error.message}`);
    }
  }

  /** Returns the responses of those workers that respond soon. */
  async look<Result>(
    path: string,
    workers: readonly WorkerAddress[],
    { headers }: Pick<RequestToForward, "headers">,
    user: ForwardedUser,
  ): Promise<readonly Result[]> {
    const responses = workers.map(async ({ url }): Promise<readonly Result[]> => {
      const request = { method: "GET", url: path, headers };
      const { status, body } = await this.#request(request, "", { url, timeoutMs: lookMsMax }, user);
      return status === 200 ? [parseRoundedJson(body) as Result] : [];
    });
    return (await Promise.allSettled(responses)).flatMap((each) => (each.status === "fulfilled" ? each.value : []));
  }

  #request(
    request: RequestToForward,
    body: string,
    { url, timeoutMs }: { readonly url: string; readonly timeoutMs: number },
    user: ForwardedUser,
  ): Promise<ForwardedResponse> {
    const how = {
      tls: this.#tls,
      timeoutMs,
      hidesPasswords: true,
      contentType: jsonMediaType,
      forwardedHeader: connectForwardedHeader,
    };
    return forwardRequest(request, body, url, how, user);
  }
}
