/** The settings of another catalog that has the tables, with the names by which messages call them. */

export const catalogSettingNames = {
  url: "samsa.tables.location",
  warehouse: "samsa.tables.catalog.warehouse",
  namespace: "samsa.tables.catalog.namespace",
  loginFile: "samsa.tables.catalog.login.file",
  tokenUrl: "samsa.tables.catalog.oauth2.server.uri",
  scope: "samsa.tables.catalog.scope",
} as const;
/** The variable with the login, if there is no file. */
export const catalogLoginEnvVariable = "SAMSA_TABLES_LOGIN";

export interface CatalogSettings {
  /** The address without `/v1`. */
  readonly url: string;
  /** Undefined if the catalog has only one, or a default. */
  readonly warehouse?: string | undefined;
  /** Its levels are separated by dots. */
  readonly namespace: string;
  /** Undefined for the login in the variable, or for none. */
  readonly loginFile?: string | undefined;
  /** Undefined if the catalog issues the tokens. */
  readonly tokenUrl?: string | undefined;
  /** Of the tokens. */
  readonly scope: string;
}
