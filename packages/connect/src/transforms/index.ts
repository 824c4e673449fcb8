import { cast } from "./cast.ts";
import { logicalTableRouter, outbox } from "./debezium-routes.ts";
import { unwrap } from "./debezium-unwrap.ts";
import { fieldTransforms } from "./field-transforms.ts";
import { maskField } from "./mask-field.ts";
import { recordTransforms } from "./record-transforms.ts";
import { timestampConverter } from "./timestamp-converter.ts";
import type { TransformPlugin } from "./transform.ts";

export { predicates } from "./predicates.ts";
export type { ConnectRecord, KeyOrValue, Predicate, Transform, TransformPlugin } from "./transform.ts";

export const transforms: readonly TransformPlugin[] = [
  ...recordTransforms,
  ...fieldTransforms,
  maskField,
  cast,
  timestampConverter,
  unwrap,
  logicalTableRouter,
  outbox,
];
