/** Topics as tables in Apache Iceberg's files. */

export { Catalog, type CatalogRequest, type CatalogResponse } from "./catalog/catalog.ts";
export { CatalogClient } from "./external-catalog/catalog-client.ts";
export type { CatalogLogin } from "./external-catalog/catalog-tokens.ts";
export { CatalogVersions, type StoreConfig } from "./external-catalog/catalog-versions.ts";
export { LakeError } from "./lake-error.ts";
export { MetadataFileVersions } from "./table/stored-versions.ts";
export type { TableTopic } from "./table/table-metadata.ts";
export type { TableVersions } from "./table/table-versions.ts";
export { Warehouse } from "./table/warehouse.ts";
export type { CatalogPermissions } from "./topics/permissions.ts";
export { Tables, type TopicTable } from "./topics/tables.ts";
export { registryValues } from "./values/registry-values.ts";
export { jsonValues, type ValueReader } from "./values/value-reader.ts";
