/** The problems of a table. They follow from its metadata, so every node finds the same ones, and a rebuild ends them. */
import { createHash } from "node:crypto";
import { createProblem, mergeProblems, type Problem, problemIfAny } from "@samsa/health/problems";
import { nestedFieldCount, nestedFieldsMax } from "../columns/nested-evolution.ts";
import { tableColumnsMax } from "../columns/schema-evolution.ts";
import { binaryKeyCollisionWarning } from "../latest/key-encodings.ts";
import { unfitCopyWarning } from "../table/defined-columns.ts";
import { branchBeforeRebuildWarnings, outdatedBranchProblems, rollbackProblem } from "../table/replaced-columns.ts";
import { relaxedRequiredColumnsWarning } from "../table/required-values.ts";
import { rollbackWarning } from "../table/rollbacks.ts";
import { ignoredFeatureWarnings } from "../table/supported-features.ts";
import { currentSchema, keepsOnlyLatestRows, type TableMetadata } from "../table/table-metadata.ts";
import { commitProblemsOf } from "./commit-warnings.ts";
import { compactionLossWarning } from "./compacted-records.ts";
import { misorderedRecordsWarning } from "./late-records.ts";
import { readLostOffsetCounts } from "./positions.ts";
import { recreatedTableWarning } from "./recreated-tables.ts";

/** The hashes of details. A further loss changes their numbers, and so counts again. */
const acknowledgedProperty = "samsa.problems.acknowledged";
const acknowledgedMax = 100;

const hashOf = (detail: string): string => createHash("sha256").update(detail).digest("base64url").slice(0, 12);
const acknowledgedOf = ({ properties }: TableMetadata): string[] => properties[acknowledgedProperty]?.split(",") ?? [];

export function acknowledgementProperties(
  metadata: TableMetadata,
  problems: readonly Problem[],
): Record<string, string> {
  const hashes = [...acknowledgedOf(metadata), ...problems.flatMap(({ details }) => details.map(hashOf))];
  return { [acknowledgedProperty]: hashes.slice(-acknowledgedMax).join() };
}

/** Returns those that are not acknowledged, the worst first. */
export function tableProblemsOf(metadata: TableMetadata, others: readonly Problem[] = []): Problem[] {
  const all = [
    ...lossesAndLimitsOf(metadata),
    ...problemIfAny("records-missed", "", [
      rollbackWarning(metadata),
      recreatedTableWarning(metadata),
      compactionLossWarning(metadata),
    ]),
    ...problemIfAny("keys-collide", "", [binaryKeyCollisionWarning(metadata)]),
    ...problemIfAny("records-reordered", "", [misorderedRecordsWarning(metadata)]),
    ...problemIfAny("table-altered", "", [
      rollbackProblem(metadata),
      ...outdatedBranchProblems(metadata),
      ...branchBeforeRebuildWarnings(metadata),
      relaxedRequiredColumnsWarning(metadata),
      ...ignoredFeatureWarnings(metadata),
    ]),
    ...commitProblemsOf(metadata),
    ...problemIfAny("values-missing", "", [unfitCopyWarning(metadata)]),
    ...others,
  ];
  const acknowledged = acknowledgedOf(metadata);
  const isOpen = (detail: string): boolean => !acknowledged.includes(hashOf(detail));
  return mergeProblems(
    all.flatMap(({ code, subject, details }) => problemIfAny(code, subject, details.filter(isOpen))),
  );
}

function lossesAndLimitsOf(metadata: TableMetadata): Problem[] {
  const { missed, truncated } = readLostOffsetCounts(metadata);
  const problems: Problem[] = [];
  if (missed > 0)
    problems.push(
      createProblem(
        "records-missed",
        "",
        `The table has missed up to ${missed} records: they were deleted from the topic before they were written to the table. Only their producer can send them again.${keepsOnlyLatestRows(metadata) ? " If some were tombstones, the table keeps deleted keys until samsa tables rebuild fills it again from the topic." : ""}`,
      ),
    );
  if (truncated > 0)
    problems.push(
      createProblem(
        "log-replaced",
        "",
        `The topic has lost up to ${truncated} records that the table has, for example in a recovery or an unclean election. Their rows remain, and new records have the same offsets. If another unclean election brings them back, the table can have them twice.`,
      ),
    );
  if (currentSchema(metadata).fields.length >= tableColumnsMax)
    problems.push(
      createProblem(
        "table-full",
        "",
        `The table has reached the limit of ${tableColumnsMax} columns, so new fields are in kafka_unfit. Columns that an engine drops make room.`,
      ),
    );
  if (nestedFieldCount(currentSchema(metadata).fields) >= nestedFieldsMax)
    problems.push(
      createProblem(
        "table-full",
        "",
        `The table has reached the limit of ${nestedFieldsMax} nested fields, so new ones are in kafka_unfit.`,
      ),
    );
  return problems;
}
