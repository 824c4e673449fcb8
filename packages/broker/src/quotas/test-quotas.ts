/** Quotas in the form of the metadata, for tests. */
import { emptyMetadataImage, MetadataDelta } from "@samsa/metadata/image";
import type { ClientQuotasImage, QuotaKey } from "@samsa/metadata/quotas";

type Names = Readonly<Record<string, string | null>>;
export type ClientQuotaEntry = readonly [Names, QuotaKey, number];

export function buildTestQuotasImage(entries: readonly ClientQuotaEntry[]): ClientQuotasImage {
  const delta = new MetadataDelta(emptyMetadataImage);
  for (const [names, key, value] of entries) {
    const entity = Object.entries(names).map(([entityType, entityName]) => ({ entityType, entityName }));
    delta.replay({ type: "ClientQuotaRecord", version: 0, message: { entity, key, value, remove: false } });
  }
  return delta.apply(emptyMetadataImage.provenance).clientQuotas;
}
