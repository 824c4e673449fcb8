/**
 * PostgreSQL's SQLSTATE codes, by which programs tell errors apart. An error gets a *condition*, such as
 * `division_by_zero`, where it is thrown. A server later sends the driver that condition's code, here 22012.
 */
import { KafkaError } from "@samsa/client";

/** By the names of PostgreSQL's conditions. */
const codes = {
  transaction_resolution_unknown: "08007",
  feature_not_supported: "0A000",
  cardinality_violation: "21000",
  data_exception: "22000",
  string_data_right_truncation: "22001",
  numeric_value_out_of_range: "22003",
  null_value_not_allowed: "22004",
  invalid_datetime_format: "22007",
  datetime_field_overflow: "22008",
  substring_error: "22011",
  division_by_zero: "22012",
  invalid_argument_for_ntile_function: "22014",
  invalid_argument_for_nth_value_function: "22016",
  invalid_regular_expression: "2201B",
  invalid_argument_for_logarithm: "2201E",
  invalid_argument_for_power_function: "2201F",
  invalid_argument_for_width_bucket_function: "2201G",
  invalid_row_count_in_limit_clause: "2201W",
  character_not_in_repertoire: "22021",
  invalid_parameter_value: "22023",
  invalid_escape_sequence: "22025",
  array_subscript_error: "2202E",
  invalid_text_representation: "22P02",
  invalid_binary_representation: "22P03",
  bad_copy_file_format: "22P04",
  not_null_violation: "23502",
  foreign_key_violation: "23503",
  unique_violation: "23505",
  check_violation: "23514",
  active_sql_transaction: "25001",
  read_only_sql_transaction: "25006",
  no_active_sql_transaction: "25P01",
  in_failed_sql_transaction: "25P02",
  dependent_objects_still_exist: "2BP01",
  invalid_savepoint_specification: "3B001",
  serialization_failure: "40001",
  deadlock_detected: "40P01",
  syntax_error_or_access_rule_violation: "42000",
  insufficient_privilege: "42501",
  syntax_error: "42601",
  duplicate_column: "42701",
  ambiguous_column: "42702",
  undefined_column: "42703",
  undefined_object: "42704",
  invalid_table_definition: "42P16",
  duplicate_object: "42710",
  duplicate_alias: "42712",
  grouping_error: "42803",
  datatype_mismatch: "42804",
  wrong_object_type: "42809",
  invalid_foreign_key: "42830",
  cannot_coerce: "42846",
  undefined_function: "42883",
  generated_always: "428C9",
  undefined_table: "42P01",
  undefined_parameter: "42P02",
  duplicate_table: "42P07",
  invalid_column_reference: "42P10",
  invalid_object_definition: "42P17",
  windowing_error: "42P20",
  collation_mismatch: "42P21",
  disk_full: "53100",
  out_of_memory: "53200",
  program_limit_exceeded: "54000",
  too_many_arguments: "54023",
  object_not_in_prerequisite_state: "55000",
  cant_change_runtime_param: "55P02",
  lock_not_available: "55P03",
  query_canceled: "57014",
  system_error: "58000",
  internal_error: "XX000",
} as const;

export type SqlCondition = keyof typeof codes;

/** For the name that another server has sent. */
export function conditionNamed(name: string | undefined): SqlCondition {
  return name !== undefined && Object.hasOwn(codes, name) ? (name as SqlCondition) : "internal_error";
}

/** The condition is no property of the error, because programs compare and print errors. */
const conditions = new WeakMap<Error, SqlCondition>();

export function withCondition<Thrown extends Error>(condition: SqlCondition, error: Thrown): Thrown {
  conditions.set(error, condition);
  return error;
}

export function conditionError(condition: SqlCondition, message: string, options?: ErrorOptions): Error {
  return withCondition(condition, new Error(message, options));
}

/** The condition of the error, or else of its cause. */
export function conditionOf(error: unknown): SqlCondition | undefined {
  if (!Error.isError(error)) return undefined;
  const own = conditions.get(error);
  if (own !== undefined || !KafkaError.is(error)) return own ?? conditionOf(error.cause);
  if (error.code.endsWith("AUTHORIZATION_FAILED")) return "insufficient_privilege";
  return error.code === "TIMED_OUT" || error.code === "ABORTED" ? "query_canceled" : "system_error";
}

/** The five characters, such as `42P01` for a missing table. */
export function sqlStateOf(error: unknown): string {
  return codes[conditionOf(error) ?? "internal_error"];
}
