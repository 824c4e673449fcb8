/** Installs the labels of steps on the classes that add steps. They wrap the checks, so that their caller is the program. */
import "./checked-classes.ts";
import { Aggregations } from "./dsl/aggregations/aggregations.ts";
import { Cogrouped } from "./dsl/aggregations/cogrouped.ts";
import { GroupedTable } from "./dsl/aggregations/grouped-table.ts";
import { SessionAggregations } from "./dsl/aggregations/session-aggregations.ts";
import { Builder } from "./dsl/builder.ts";
import { Stream } from "./dsl/stream.ts";
import { Table } from "./dsl/table.ts";
import { labelCalls } from "./graph/step-labels.ts";

for (const type of [Aggregations, Builder, Cogrouped, GroupedTable, SessionAggregations, Stream, Table])
  labelCalls(type);
