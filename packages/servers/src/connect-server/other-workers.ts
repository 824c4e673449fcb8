/** Requests to the other workers of the group, with the credentials of the user who has asked this one. */
import { ConnectError, type WorkerAddress } from "@samsa/connect";
import type { TlsOptions } from "@samsa/env";
import {
  type ForwardedAnswer,
  type ForwardedUser,
  forwardRequest,
  NotForwarded,
  type RequestToForward,
} from "../http-security/forward-request.ts";

export const jsonType = "application/json";
/** A request with this header is not forwarded again. */
export const forwardedHeader = "samsa-connect-forwarded";

/** As long as a change may take. */
const changeMsMax = 60_000;
/** Longer than a worker needs, unless it is frozen or lost. */
const lookMsMax = 2000;

export class OtherWorkers {
  readonly #tls: (() => TlsOptions) | undefined;

  /** `tls`: the trusted certificates; undefined for workers without HTTPS. */
  constructor(tls: (() => TlsOptions) | undefined) {
    this.#tls = tls;
  }

  /** Rejects with ConnectError if the worker does not answer. */
  async passOn(
    request: RequestToForward,
    body: string,
    { workerId, url }: WorkerAddress,
    user: ForwardedUser,
  ): Promise<ForwardedAnswer> {
    try {
      return await this.#ask(request, body, { url, answerMsMax: changeMsMax }, user);
    } catch (error) {
      if (!(error instanceof NotForwarded)) throw error;
      throw new ConnectError(503, `The request could not be forwarded to the worker ${workerId}: ${error.message}`);
    }
  }

  /** Returns the answers of those workers that answer soon. */
  async look<Answer>(
    path: string,
    workers: readonly WorkerAddress[],
    { headers }: Pick<RequestToForward, "headers">,
    user: ForwardedUser,
  ): Promise<readonly Answer[]> {
    const answers = workers.map(async ({ url }): Promise<readonly Answer[]> => {
      const request = { method: "GET", url: path, headers };
      const { status, body } = await this.#ask(request, "", { url, answerMsMax: lookMsMax }, user);
      return status === 200 ? [JSON.parse(body) as Answer] : [];
    });
    return (await Promise.allSettled(answers)).flatMap((each) => (each.status === "fulfilled" ? each.value : []));
  }

  #ask(
    request: RequestToForward,
    body: string,
    { url, answerMsMax }: { readonly url: string; readonly answerMsMax: number },
    user: ForwardedUser,
  ): Promise<ForwardedAnswer> {
    const how = { tls: this.#tls, answerMsMax, hidesPasswords: true, contentType: jsonType, forwardedHeader };
    return forwardRequest(request, body, url, how, user);
  }
}
