/** Earlier names of public types, which released programs may import. */
import type { OffsetResetTarget } from "./admin/groups/offset-plan.ts";
import type { TypeHeader } from "./values/value-type.ts";

/** @deprecated Use `OffsetResetTarget`. */
export type OffsetGoal = OffsetResetTarget;
/** @deprecated Use `TypeHeader`. */
export type OwnHeader = TypeHeader;
