/** The counterpart of `rowSink` for sources. It applies to all, because custom ones can yield Debezium's envelopes too. */

import { reportUpgradedTransforms } from "../compat/upgraded-keys.ts";
import { hasCopyProfile, hasOutbox, repairsTables } from "../configuration/copy-profile.ts";
import type { SourceInterceptor } from "../tasks/interceptors.ts";
import type { TaskContext } from "../tasks/task-context.ts";
import { CopyTopics } from "./copy-topics.ts";
import { PublishedEvents } from "./published-events.ts";
import { RefusedRows } from "./refused-rows.ts";
import { createTopicRouting, SourceKeyFormatChecker, type SourceKeyFormatCheckerOptions } from "./source-keys.ts";
import { repairTables } from "./table-repairs.ts";
import { createTransformCheck } from "./truncate-records.ts";

export function interceptChangeEvents(
  context: TaskContext,
  options: SourceKeyFormatCheckerOptions & { readonly writtenTopics: readonly string[] },
): SourceInterceptor {
  const { kafka, configuration, problems } = context;
  const keys = new SourceKeyFormatChecker(kafka, configuration, options);
  const checkTransforms = createTransformCheck(context);
  reportUpgradedTransforms(context);
  return {
    ...(hasCopyProfile(configuration) && {
      topics: new CopyTopics(context, options.writtenTopics),
      refusals: new RefusedRows(context, options.offsets),
    }),
    ...(repairsTables(configuration) && { repair: (given) => repairTables(context, options.offsets, given) }),
    ...(hasOutbox(configuration.written) && { published: new PublishedEvents(kafka, problems.raise) }),
    routing: createTopicRouting(options.offsets, configuration),
    transformed(given, changed) {
      checkTransforms(given, changed);
      return changed && keys.marked(given, changed);
    },
    keyConverted: (given, changed, key) => keys.add(given, changed, key),
    takeNotes: () => keys.take(problems.raise),
  };
}
