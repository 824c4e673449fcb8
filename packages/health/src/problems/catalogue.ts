/** The kinds of problems of connectors, queries, tables and queues. Scripts and alerts use the codes, so none changes its meaning. */

/** The worst first. `critical`: work has stopped. `warning`: data is late or wrong. `notice`: a risk that may be intended. */
export const problemSeverities = ["critical", "warning", "notice"] as const;
export type ProblemSeverity = (typeof problemSeverities)[number];

/** What ends a problem. Users can acknowledge all that do not end with their cause. */
export const problemEnds = {
  cause: "with its cause",
  snapshot: "with a snapshot of the table, or when acknowledged",
  truncation: "with a snapshot that begins with a truncate record, or when acknowledged",
  settings: "with other settings, or when acknowledged",
  rows: "when those rows change, or when acknowledged",
  user: "when acknowledged",
} as const;

export interface ProblemKind {
  readonly severity: ProblemSeverity;
  readonly ends: keyof typeof problemEnds;
  readonly text: string;
  readonly remedy: string;
}

export const problemKinds = {
  "connector-failed": {
    severity: "critical",
    ends: "cause",
    text: "A connector has failed.",
    remedy: "Fix the cause, and restart the connector.",
  },
  "connector-retrying": {
    severity: "warning",
    ends: "cause",
    text: "A connector has been retrying for over a minute.",
    remedy: "Fix the cause; the connector continues by itself.",
  },
  "connector-stalled": {
    severity: "warning",
    ends: "cause",
    text: "A task has not started, not finished a batch, or waited for its database, for over a minute.",
    remedy: "Look for locks and overload in the other system, and check the workers.",
  },
  "slot-in-use": {
    severity: "warning",
    ends: "cause",
    text: "A source cannot start, because another connection reads its replication slot.",
    remedy: "Stop the other reader, or set another slot.name.",
  },
  "table-failed": {
    severity: "critical",
    ends: "cause",
    text: "A sink cannot write one table. Its other tables continue.",
    remedy: "Fix the cause; the table then catches up by itself.",
  },
  "source-not-read": {
    severity: "warning",
    ends: "cause",
    text: "A part of the source is not read.",
    remedy: "Fix the cause, or exclude that part.",
  },
  "outbox-not-read": {
    severity: "critical",
    ends: "cause",
    text: "A source cannot use the outbox of its database, so events and jobs wait there.",
    remedy: "Fix the cause; the source then continues by itself.",
  },
  "outbox-rows-refused": {
    severity: "critical",
    ends: "cause",
    text: "Some events or jobs of an outbox cannot be delivered. They stay in the database, and the others continue.",
    remedy: "Fix the cause and restart the connector, or delete those rows.",
  },
  "outbox-rows-lost": {
    severity: "warning",
    ends: "user",
    text: "Events or jobs were removed from an outbox before a source had read them, as after the restore of an old backup.",
    remedy: "Add those that are still needed again, from your own tables. Jobs may have run before the restore.",
  },
  "topic-missing": {
    severity: "notice",
    ends: "cause",
    text: "A topic that a sink names does not exist.",
    remedy: "Correct the setting topics, unless the topic is yet to be created.",
  },
  "source-waiting": {
    severity: "notice",
    ends: "cause",
    text: "The source waits for its input.",
    remedy: "Check the settings if the input is complete.",
  },
  "source-blocked": {
    severity: "notice",
    ends: "cause",
    text: "The source waits for a transaction in its database.",
    remedy: "Let that transaction end; the source then continues by itself.",
  },
  "changes-not-logged": {
    severity: "notice",
    ends: "cause",
    text: "The database does not log every change of a table.",
    remedy: "Avoid such changes, or request a snapshot after them.",
  },
  "key-incomplete": {
    severity: "warning",
    ends: "cause",
    text: "Records have only a part of their key.",
    remedy: "Add the missing columns to the key, and copy the table again.",
  },
  "mirror-incomplete": {
    severity: "warning",
    ends: "cause",
    text: "A mirror does not copy settings, ACLs or schemas as they are.",
    remedy: "Fix the cause, or disable that part of the mirror.",
  },
  "mirror-unguarded": {
    severity: "notice",
    ends: "cause",
    text: "A mirror would not notice a cycle.",
    remedy: "Let it read current heartbeats in the source.",
  },
  "group-not-translated": {
    severity: "warning",
    ends: "cause",
    text: "The offsets of a group cannot be translated yet.",
    remedy: "Do not move the group until this has ended.",
  },
  "rows-outdated": {
    severity: "warning",
    ends: "snapshot",
    text: "Values have changed without change events.",
    remedy: "Read the table again with samsa connect snapshot.",
  },
  "rows-refused": {
    severity: "critical",
    ends: "snapshot",
    text: "A source cannot write some rows of one table. Its other rows and tables continue.",
    remedy: "Fix the cause. The source reads the table again after growing pauses, and at once when it is restarted.",
  },
  "column-omitted": {
    severity: "warning",
    ends: "settings",
    text: "Records lack a column of their table.",
    remedy: "Include or exclude the column, and read the table again with samsa connect snapshot.",
  },
  "column-in-topic": {
    severity: "warning",
    ends: "rows",
    text: "Earlier records of a topic have a column that is now excluded.",
    remedy:
      "Wait until the topic is compacted, or delete those records. Also remove the column from targets and backups.",
  },
  "rows-not-deleted": {
    severity: "warning",
    ends: "truncation",
    text: "Copies keep rows that their source no longer has.",
    remedy: "Read the table again with samsa connect snapshot, or delete these rows in the copies.",
  },
  "changes-missing": {
    severity: "warning",
    ends: "truncation",
    text: "The database has not sent some changes.",
    remedy: "Read the affected tables again with samsa connect snapshot.",
  },
  "partition-rewritten": {
    severity: "notice",
    ends: "truncation",
    text: "A partition has a new file, as after VACUUM FULL or TRUNCATE.",
    remedy: "If it was truncated, read the table again with samsa connect snapshot.",
  },
  "table-dropped": {
    severity: "notice",
    ends: "truncation",
    text: "A source table was dropped or renamed.",
    remedy: "Delete its copies if they are no longer needed.",
  },
  "snapshot-cancelled": {
    severity: "warning",
    ends: "snapshot",
    text: "A requested snapshot was not taken.",
    remedy: "Include the table, and request the snapshot again.",
  },
  "keys-changed": {
    severity: "warning",
    ends: "user",
    text: "Rows have other keys than before, so copies can have them twice.",
    remedy: "Delete the rows with the earlier keys, or copy everything again.",
  },
  "keys-collide": {
    severity: "warning",
    ends: "truncation",
    text: "Different rows have the same key in the copy.",
    remedy: "Give them distinct keys or targets, and copy them again.",
  },
  "key-missing": {
    severity: "warning",
    ends: "user",
    text: "Updates or deletions cannot find their rows.",
    remedy: "Give source and copy the same key, and copy the rows again.",
  },
  "values-changed": {
    severity: "warning",
    ends: "snapshot",
    text: "Values are stored differently than their source has them.",
    remedy: "Correct the type or setting, and copy the rows again.",
  },
  "values-missing": {
    severity: "warning",
    ends: "user",
    text: "Some values of a row have not reached the copy.",
    remedy: "Fix the cause, and copy the rows again.",
  },
  "precision-lost": {
    severity: "notice",
    ends: "settings",
    text: "The copy has fewer digits than the source.",
    remedy: "Choose a wider type if the digits matter.",
  },
  "risky-setting": {
    severity: "notice",
    ends: "settings",
    text: "A setting can make a copy differ from its source.",
    remedy: "Change the setting, or accept the risk.",
  },
  "transform-mismatch": {
    severity: "warning",
    ends: "user",
    text: "A transform does not fit its records, or drops what copies need.",
    remedy: "Correct the transform, and copy the records again.",
  },
  "records-missed": {
    severity: "warning",
    ends: "user",
    text: "Records were gone before they were read.",
    remedy: "Send them again from their source.",
  },
  "records-skipped": {
    severity: "warning",
    ends: "user",
    text: "Records could not be processed, and were left out.",
    remedy: "Fix the cause, and send them again.",
  },
  "records-repeated": {
    severity: "warning",
    ends: "user",
    text: "Records were written twice.",
    remedy: "Remove the duplicates if they matter.",
  },
  "records-reordered": {
    severity: "warning",
    ends: "user",
    text: "Older records were applied after newer ones.",
    remedy: "Send the affected rows again from their source.",
  },
  "log-replaced": {
    severity: "warning",
    ends: "user",
    text: "A topic no longer has records that were already read.",
    remedy: "Compare the copy with the topic, and copy it again if they differ.",
  },
  "offsets-lost": {
    severity: "warning",
    ends: "user",
    text: "A connector or query has lost its position.",
    remedy: "Set or reset its offsets if records are missing.",
  },
  "target-lost": {
    severity: "warning",
    ends: "user",
    text: "A target no longer has what the sink has written.",
    remedy:
      "If the topics still have all rows, stop the connector, empty the target, reset the offsets, and resume it.",
  },
  "file-malformed": {
    severity: "warning",
    ends: "user",
    text: "A file does not have the expected form.",
    remedy: "Correct the file or the connector's settings.",
  },
  "group-skips-records": {
    severity: "warning",
    ends: "user",
    text: "A mirrored group would skip records in this cluster.",
    remedy: "Let it read them in the source, or reset its offsets here.",
  },
  "query-failed": {
    severity: "critical",
    ends: "cause",
    text: "A query has failed.",
    remedy: "Fix the cause; the server restarts the query automatically.",
  },
  "query-stalled": {
    severity: "warning",
    ends: "cause",
    text: "A query has been starting, rebalancing, waiting for a stopped writer, or not processing or committing its records for over a minute.",
    remedy: "If the details name no remedy, check its topics and the brokers, unless it restores a large state.",
  },
  "state-disk-failed": {
    severity: "critical",
    ends: "cause",
    text: "The disk with a SQL server's state is full or fails, so its stored tables and queries fall behind.",
    remedy: "Make room, or repair the disk. The server then continues by itself, and this ends within a minute.",
  },
  "view-stopped": {
    severity: "critical",
    ends: "cause",
    text: "Reads of a view fail, because a column or a table that it reads has changed or is no longer read.",
    remedy: "Restore the table. Or declare or import it again, and then replace or refresh the view.",
  },
  "rows-failed": {
    severity: "warning",
    ends: "rows",
    text: "Some rows of a view or a stored table cannot be computed or read, so the reads that may need them fail.",
    remedy:
      "Change or delete those rows, or replace the view. Acknowledge it to read the result with NULL for them, or without them.",
  },
  "view-in-doubt": {
    severity: "warning",
    ends: "user",
    text: "Reads of a view fail, because it may differ from its query's result.",
    remedy: "REFRESH MATERIALIZED VIEW or a replacement computes it again, and ends this.",
  },
  "source-differs": {
    severity: "notice",
    ends: "cause",
    text: "The topic of a table that a view reads may differ from the database. Reads of the view fail, unless it only has the history of a stream that has ended.",
    remedy: "Repair the connector's problem. The view then follows by itself.",
  },
  "column-unreadable": {
    severity: "notice",
    ends: "cause",
    text: "Reads of a stored table's column fail. Its other columns are current.",
    remedy: "After a migration of its database, import the table again. Otherwise write those rows again.",
  },
  "view-stale": {
    severity: "notice",
    ends: "cause",
    text: "A view is not known to be current, because the time up to which it is complete stands still or is old.",
    remedy: "DESCRIBE shows that time, and what the view waits for.",
  },
  "source-silent": {
    severity: "notice",
    ends: "cause",
    text: "Its rows are not current, because a database source is stopped, was deleted, or cannot read its database.",
    remedy: "Resume or repair that connector, or add it again. samsa connect shows its state.",
  },
  "row-errors": {
    severity: "notice",
    ends: "user",
    text: "A query has changed or left out single rows.",
    remedy: "Correct the query or its input; EXPLAIN shows the last errors.",
  },
  "table-lagging": {
    severity: "warning",
    ends: "cause",
    text: "A table is not written, so its topic's retention waits.",
    remedy: "Fix the cause; the server retries automatically.",
  },
  "table-altered": {
    severity: "notice",
    ends: "cause",
    text: "An engine has changed a table in a way that its writer does not follow.",
    remedy: "Undo the change, or rebuild the table.",
  },
  "table-full": {
    severity: "warning",
    ends: "cause",
    text: "A table has no room for further columns.",
    remedy: "Drop columns in an engine.",
  },
  "jobs-dead": {
    severity: "warning",
    ends: "cause",
    text: "Jobs are dead, after their last attempt or a permanent error.",
    remedy: "Read their errors with `samsa queues dead NAME`, fix the cause, and run `samsa queues redrive NAME`.",
  },
  "queue-without-workers": {
    severity: "warning",
    ends: "cause",
    text: "A queue has jobs, but no worker.",
    remedy: "Start a program that calls `work` of the queue.",
  },
  "queue-without-scheduler": {
    severity: "warning",
    ends: "cause",
    text: "Jobs with an id, a group or a priority are due, but no worker of the queue is its scheduler.",
    remedy:
      "Upgrade workers of 0.13, and allow the workers the topics NAME.scheduler and NAME.scheduler.ready, and the group NAME.scheduler.",
  },
  "queue-paused": {
    severity: "notice",
    ends: "cause",
    text: "A queue is paused, so none of its jobs starts.",
    remedy: "Continue it with `samsa queues resume NAME`.",
  },
  "pause-ignored": {
    severity: "warning",
    ends: "cause",
    text: "A queue is paused, but some of its workers do not read the pause, and still start jobs.",
    remedy:
      "Upgrade workers of 0.13, and allow all workers to read the topic NAME.scheduler. A worker that was killed or is stopping can count too, until it has left its group.",
  },
  "jobs-expiring": {
    severity: "warning",
    ends: "cause",
    text: "The oldest pending job has used half of its topic's retention, which will delete it.",
    remedy: "Start more workers, or raise `retention.ms` of the queue's topic.",
  },
  "jobs-kept": {
    severity: "notice",
    ends: "cause",
    text: "A queue grows, because its workers keep finished jobs until another group has read them.",
    remedy: "Start that group, or delete it with `samsa groups delete GROUP`.",
  },
  "rows-expiring": {
    severity: "notice",
    ends: "cause",
    text: "Retention deletes rows of a SQL table, so a SELECT or a new view lacks them.",
    remedy:
      "Run `samsa configs alter topic NAME cleanup.policy=compact`. If other readers need every record, some have no key, or the topic is tiered, set `retention.ms=-1` and `retention.bytes=-1` instead.",
  },
  "types-differ": {
    severity: "notice",
    ends: "user",
    text: "Records declare other types than their columns have.",
    remedy: "Declare the types of the records, and fill the table or query again.",
  },
  other: {
    severity: "warning",
    ends: "user",
    text: "A custom connector or an earlier release has reported a problem.",
    remedy: "Follow its message.",
  },
} as const satisfies Readonly<Record<string, ProblemKind>>;

export type ProblemCode = keyof typeof problemKinds;

export const problemCodes = Object.keys(problemKinds) as readonly ProblemCode[];

export const isProblemCode = (code: unknown): code is ProblemCode =>
  typeof code === "string" && Object.hasOwn(problemKinds, code);

/** The page of the manual that has a row for the code of a finding, without its extension. */
export const referencePageOf = (code: string): string => `reference/${isProblemCode(code) ? "problems" : "findings"}`;
