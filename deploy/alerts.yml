# Alerting rules for Prometheus. They expect one scrape job for each cluster.
groups:
  - name: samsa
    rules:
      - alert: SamsaNodeDown
        expr: up == 0 and on (job, instance) max_over_time(samsa_disk_full[1d]) >= 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not respond."
          action: "Start it. If it is lost for good: samsa cluster remove"
      - alert: SamsaBrokerFenced
        expr: max by (job) (kafka_controller_kafkacontroller_fencedbrokercount) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} registered brokers are not running."
          action: "samsa health"
      - alert: SamsaNoActiveController
        expr: sum by (job) (kafka_controller_kafkacontroller_activecontrollercount) != 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The cluster has {{ $value }} active controllers."
          action: "samsa health"
      - alert: SamsaVoterBehind
        expr: samsa_quorum_voter_lag_seconds > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Controller {{ $labels.voter }} does not replicate the metadata log."
          action: "samsa quorum"
      - alert: SamsaPartitionsOffline
        expr: max by (job) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} partitions have no leader."
          action: "samsa health"
      - alert: SamsaPartitionsBelowMinIsr
        expr: sum by (job) (kafka_server_replicamanager_underminisrpartitioncount) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} partitions refuse writes, because too few replicas are in sync."
          action: "samsa health"
      - alert: SamsaPartitionsUnderReplicated
        expr: sum by (job) (kafka_server_replicamanager_underreplicatedpartitions) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} partitions have replicas that are out of sync."
          action: "samsa topics --under-replicated"
      - alert: SamsaUncleanElection
        expr: increase(kafka_controller_controllerstats_uncleanleaderelections_total[1h]) > 0
        labels: { severity: critical }
        annotations:
          summary: "A replica that was out of sync has become a leader, so records may be lost."
          action: "The log of {{ $labels.instance }} names the partitions."
      - alert: SamsaLogDirectoryOffline
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A log directory of {{ $labels.instance }} has failed."
          action: "samsa log-dirs"
      - alert: SamsaDiskLow
        expr: samsa_disk_low == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.directory }} on {{ $labels.instance }} will be full soon."
          action: "samsa health"
      - alert: SamsaDiskFull
        expr: samsa_disk_full == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refuses producers, because {{ $labels.directory }} is full."
          action: "samsa health"
      - alert: SamsaClientStateFull
        expr: increase(samsa_client_state_refused_total[1h]) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has refused new {{ $labels.kind }}, because they fill their share of the heap."
          action: "samsa health"
      - alert: SamsaCertificateExpires
        expr: samsa_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.listener }} on {{ $labels.instance }} expires within two weeks."
          action: "Replace the file. The node reloads it."
      - alert: SamsaRemoteStorageBehind
        expr: sum by (job, instance) (kafka_server_brokertopicmetrics_remotecopylagsegments) > 10
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} segments of {{ $labels.instance }} are not in remote storage yet."
          action: "samsa remote-storage"
      - alert: SamsaGroupStalled
        expr: sum by (job, consumergroup) (kafka_consumergroup_lag > 0 and delta(kafka_consumergroup_current_offset[15m]) == 0) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The group {{ $labels.consumergroup }} has lag in partitions where it commits nothing."
          action: "samsa groups describe {{ $labels.consumergroup }}"
      # A group that starts at the end of a quiet topic has no offset either, so records must have arrived.
      - alert: SamsaGroupWithoutOffset
        expr: sum by (job, consumergroup) (samsa_consumergroup_backlog_without_offset > min_over_time(samsa_consumergroup_backlog_without_offset[1d]))
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The group {{ $labels.consumergroup }} gets records in partitions where it has never committed."
          action: "samsa groups describe {{ $labels.consumergroup }}"
      # A single offset is usually the marker of a transaction.
      - alert: SamsaGroupRecordsDeleted
        expr: sum by (job, consumergroup) (samsa_consumergroup_deleted_records > 1)
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Records were deleted before the group {{ $labels.consumergroup }} has read them."
          action: "samsa groups describe {{ $labels.consumergroup }}"
      - alert: SamsaWorkloadFailed
        expr: max by (job, kind, name, code) (samsa_problems{severity="critical"}) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The {{ $labels.kind }} {{ $labels.name }} has stopped: {{ $labels.code }}."
          action: "samsa health"
      - alert: SamsaWorkloadProblem
        expr: max by (job, kind, name, code) (samsa_problems{severity="warning"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The {{ $labels.kind }} {{ $labels.name }} has the problem {{ $labels.code }}."
          action: "samsa health"
      - alert: SamsaRecordsTruncated
        expr: samsa_truncated_record_ranges > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has truncated records that may have been acknowledged."
          action: "samsa health"
      - alert: SamsaRecordsCorrupt
        expr: samsa_corrupt_logs > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has damaged records on its disk."
          action: "samsa health"
      - alert: SamsaInternalTopicMissing
        expr: max by (job) (samsa_internal_topics_refused) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Groups, transactions or queues do not work, because their internal topic cannot be created."
          action: "samsa health"
      - alert: SamsaHangingTransactionEnded
        expr: increase(samsa_hanging_transactions_ended_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has ended a transaction that no coordinator would have ended."
          action: "samsa health"
      - alert: SamsaViewStale
        expr: time() - samsa_view_complete_timestamp_seconds > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} serves the view {{ $labels.view }} with rows that are over a minute old."
          action: "samsa health"
      - alert: SamsaBackupOld
        expr: time() - max by (job) (samsa_backup_last_timestamp_seconds) > 2 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The last backup is more than two days old."
          action: "Check the job that runs samsa backup."
      - alert: SamsaBackupFailed
        expr: max by (job) (samsa_backup_first_failed) > 0
        labels: { severity: warning }
        annotations:
          summary: "No backup of this cluster has succeeded."
          action: "Check the job that runs samsa backup."
      - alert: SamsaStandbyBehind
        expr: time() - max by (job) (samsa_standby_complete_timestamp_seconds) > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The standby is more than a minute behind its source."
          action: "samsa standby"
