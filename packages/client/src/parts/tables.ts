/** The table, as web pages load it. */
import { checkMethods } from "../check-calls.ts";
import { methodsOfTopicTable } from "../generated/calls.ts";
import { TopicTable } from "../table/topic-table.ts";

checkMethods(TopicTable, methodsOfTopicTable);

export { TopicTable };
