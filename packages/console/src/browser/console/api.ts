/**
 * The page's client of the server API. The types come from the server's own tables, so a call of an unknown operation
 * does not compile. No server code is bundled into the page.
 */
import type { Static } from "typebox";
import type { ErrorDto } from "../../server/failure.ts";
import type { LiveFeeds } from "../../server/live/index.ts";
import type { ApiOperations } from "../../server/operations/index.ts";
import type { CurrentUser, SignInResponse, SignOnStartResponse } from "../../server/sign-in/sign-in-routes.ts";
import { basePath } from "./root.ts";

export type ApiInput<Name extends keyof ApiOperations> = Static<ApiOperations[Name]["input"]>;
export type ApiResult<Name extends keyof ApiOperations> = Awaited<ReturnType<ApiOperations[Name]["handle"]>>;
export type FeedInput<Name extends keyof LiveFeeds> = Static<LiveFeeds[Name]["input"]>;
export type FeedState<Name extends keyof LiveFeeds> = Parameters<Parameters<LiveFeeds[Name]["run"]>[2]>[0];

/** An error of the server or the cluster; `code` is Kafka's name for it, if there is one. */
export class RefusedError extends Error {
  readonly code: string;
  /** The `samsa` command that solves the problem, if there is one. */
  readonly cure: readonly string[] | undefined;

  constructor({ code, message, cure: hint }: ErrorDto) {
    super(message);
    this.code = code;
    this.cure = hint;
  }
}

type ChangeName = {
  [Name in keyof ApiOperations]: ApiOperations[Name]["access"] extends "write" ? Name : never;
}[keyof ApiOperations];

/** Makes a change. Pages read with `reading.ts`. */
export function callApi<Name extends ChangeName>(name: Name, input: ApiInput<Name>): Promise<ApiResult<Name>> {
  return post(name, input);
}

export type ReadApi = <Name extends keyof ApiOperations>(
  name: Name,
  input: ApiInput<Name>,
  signal?: AbortSignal,
) => Promise<ApiResult<Name>>;

/** One request, which is neither repeated nor marked as outdated. The linter keeps it out of pages. */
export const readApi: ReadApi = post;

/** Returns the whole key, value or header at a `recordDownloadUrl`. */
export async function downloadRecordPart(address: string): Promise<Uint8Array> {
  const response = await fetch(address).catch(() => undefined);
  if (!response?.ok) throw new Error("The record no longer exists, or the server does not respond.");
  return new Uint8Array(await response.arrayBuffer());
}

export function fetchCurrentUser(): Promise<CurrentUser> {
  return post("visitor", {});
}

/** Returns why the login was refused; null if it succeeded. */
export async function signIn(name: string, password: string): Promise<string | null> {
  const { refusal } = await post<SignInResponse>("signIn", { name, password });
  return refusal;
}

export function beginSignOn(path: string): Promise<SignOnStartResponse> {
  return post("beginSignOn", { path });
}

export function finishSignOn(path: string, checks: unknown): Promise<SignInResponse> {
  return post("finishSignOn", { path, checks });
}

export async function signOut(): Promise<void> {
  await post("signOut", {});
}

async function post<Result>(name: string, input: object, signal?: AbortSignal): Promise<Result> {
  const noServer = (error: unknown): never => {
    if (signal?.aborted) throw error;
    throw new RefusedError({
      code: "NO_SERVER",
      message: "The console's server does not respond. Is it still running?",
    });
  };
  const response = await fetch(`${basePath}/api/${name}`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(input),
    ...(signal && { signal }),
  }).catch(noServer);
  // While the server is down, a proxy responds with a page of its own.
  const result = (await response.json().catch(noServer)) as { result: Result; error?: ErrorDto };
  if (!response.ok) throw new RefusedError(result.error ?? { code: "REFUSED", message: response.statusText });
  return result.result;
}
