/** Topics as tables in Apache Iceberg's files. */

export { type CatalogRequest, type CatalogResponse, IcebergRestCatalog } from "./catalog/catalog.ts";
export { CatalogClient } from "./external-catalog/catalog-client.ts";
export type { CatalogLogin } from "./external-catalog/catalog-tokens.ts";
export { CatalogMetadataStore, type ObjectStoreConfig } from "./external-catalog/catalog-versions.ts";
export { LakeError } from "./lake-error.ts";
export type { ComparedPage, ComparedState } from "./latest/compared-rows.ts";
export { FileMetadataStore } from "./table/file-metadata-store.ts";
export type { TableSourceTopic } from "./table/table-metadata.ts";
export type { TableMetadataStore } from "./table/table-versions.ts";
export { Warehouse } from "./table/warehouse.ts";
export type { CatalogPermissions } from "./topics/permissions.ts";
export { TableService, type TopicTableDefinition } from "./topics/tables.ts";
export { createRegistryValueReader } from "./values/registry-values.ts";
export { jsonOnlyValueReader, type ValueReader } from "./values/value-reader.ts";
