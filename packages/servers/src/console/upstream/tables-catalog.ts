/** Lets the console show and rebuild the tables of topics. */

import { StartError } from "@samsa/commands/calling";
import { serverUrl } from "@samsa/commands/connect-service";
import { createProblemsClient } from "@samsa/commands/problems-client";
import { CatalogResponseError, CatalogUnreachableError, TablesRestClient } from "@samsa/commands/tables-service";
import type { SharedConsoleContext, SignedInUser, TablesCatalog } from "@samsa/console/server";
import type { TlsOptions } from "@samsa/env";
import { createServerAccessResolver } from "../../http-security/upstream-access.ts";

export interface ConsoleTablesOptions {
  /** May contain a login, which then all users share. */
  readonly url: string;
  readonly tls?: TlsOptions | undefined;
  /** The URL for other programs; by default the same. */
  readonly address?: string | undefined;
  /** While it is false, another program could have the port, so no credentials are sent there. */
  readonly isListening?: () => boolean;
}

/** Throws `StartError` if the address is invalid. */
export function createConsoleCatalogClient(
  { url: written, tls, address, isListening = () => true }: ConsoleTablesOptions,
  signsIn: boolean,
): Pick<SharedConsoleContext, "tables" | "tablesFor"> {
  const url = serverUrl(written);
  if (url === null)
    throw new StartError("The address of the tables' catalog is invalid; expected a URL such as http://localhost:8181");
  const accessOf = createServerAccessResolver(url, tls);
  const catalogFor = (user?: SignedInUser): TablesCatalog => {
    const service = new TablesRestClient(url.origin, accessOf(user));
    const problems = createProblemsClient(url.origin, accessOf(user));
    const ifRunning = async <Result>(request: () => Promise<Result>): Promise<Result | null> =>
      !isListening()
        ? null
        : request().catch((error: unknown) => {
            // A node starts the server with its first table.
            if (error instanceof CatalogUnreachableError) return null;
            throw error instanceof CatalogResponseError && error.status === 401 ? requiresLogin() : error;
          });
    return {
      address: address ?? service.address,
      read: (topic) => ifRunning(() => service.read(topic)),
      list: () => ifRunning(() => service.list()),
      get problems() {
        return isListening() ? problems : undefined;
      },
      async rebuild(topic) {
        if ((await ifRunning(() => service.rebuild(topic))) === null)
          throw new StartError(`The catalog of tables at ${service.address} does not respond.`);
      },
    };
  };
  return signsIn ? { tablesFor: catalogFor } : { tables: catalogFor() };
}

function requiresLogin(): StartError {
  return new StartError(
    "The tables' catalog requires a login. Write it into the catalog's address: https://NAME:PASSWORD@HOST",
  );
}
