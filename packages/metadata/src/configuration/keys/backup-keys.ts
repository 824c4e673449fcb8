/** The settings that `samsa backup` and `samsa restore` write. */

/** A cluster-wide broker setting: the time of the last backup, in milliseconds since 1970. */
export const lastBackupKey = "samsa.backup.last.timestamp";
/** A cluster-wide broker setting until the first backup has succeeded: the time of its first start, or `failedBackupValue`. */
export const firstBackupKey = "samsa.backup.first.attempt";
export const failedBackupValue = "failed";
/** A topic setting: the id of the backup from which the topic is being restored. */
export const unfinishedRestoreKey = "samsa.restore.unfinished";
/** A topic setting: the time before which `retention.ms` deletes nothing. */
export const retentionResumeKey = "samsa.retention.resume.timestamp";
/** Added to copied producer ids that the cluster may also give out. No cluster counts that far. */
export const remappedProducerIdBase = 2 ** 52;
