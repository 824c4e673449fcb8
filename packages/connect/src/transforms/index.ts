import { castTransform } from "./cast.ts";
import { logicalTableRouter, outboxEventRouter } from "./debezium-routes.ts";
import { unwrapEnvelopeTransform } from "./debezium-unwrap.ts";
import { fieldTransforms } from "./field-transforms.ts";
import { maskFieldTransform } from "./mask-field.ts";
import { recordTransforms } from "./record-transforms.ts";
import { timestampConverter } from "./timestamp-converter.ts";
import type { TransformPlugin } from "./transform.ts";

export { builtInPredicates } from "./predicates.ts";
export type { ConnectRecord, KeyOrValue, RecordPredicate, Transform, TransformPlugin } from "./transform.ts";

export const builtInTransforms: readonly TransformPlugin[] = [
  ...recordTransforms,
  ...fieldTransforms,
  maskFieldTransform,
  castTransform,
  timestampConverter,
  unwrapEnvelopeTransform,
  logicalTableRouter,
  outboxEventRouter,
];
