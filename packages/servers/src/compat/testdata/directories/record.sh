#!/usr/bin/env bash
# Lets a release write a queue, problems, a standby and an interrupted backup, and prints their files as gzipped JSON.
#   record.sh SAMSA PORT > 0.6.json.gz
# SAMSA is the command of that release, in a folder from which `samsa/client` can be imported.
set -euo pipefail
exec 3>&1 1>&2
command=$1 port=$2 folder=/tmp/samsa-release archive=$(realpath "$(dirname "$0")/../archive.sh")
source=127.0.0.1:$port standby=127.0.0.1:$((port + 5))
mkdir $folder
cd $folder
mkdir files
trap 'kill $(jobs -p) 2> /dev/null && wait; rm -r $folder' EXIT
start() {
  "$command" start --port "${@:2}" --override={log.dirs=$1,log.retention.ms=-1,samsa.{console,tables}.port=-1} \
    --override={offsets.topic,transaction.state.log,share.coordinator.state.topic}.num.partitions=1 > "$1.log" 2>&1 &
  until grep -qs "Samsa is ready" "$1.log"; do kill -0 $!; sleep 0.2; done
}
samsa() { "$command" "$@" --bootstrap-server "$source"; }
start source "$port" --sql --connect --files files --override=samsa.{sql.port=$((port + 2)),connect.port=$((port + 3))}
start standby $((port + 5))

(cd "$(dirname "$command")" && node --input-type=module -e '
  import { Kafka, PermanentError } from "samsa/client";
  const kafka = new Kafka({ brokers: process.argv[1] });
  const [mails, worker] = [kafka.queue("mails"), kafka.queue("mails")];
  for (const job of ["done", "dead"]) await mails.add(job);
  void worker.work(({ value }) => { if (value === "dead") throw new PermanentError("no address"); });
  while ((await mails.counts()).pending > 0);
  await worker.close();
  await mails.add("pending");
  await mails.add("delayed", { delayMs: 10_000 });
  // A backup continues only after objects of 256 KiB.
  await kafka.producer({ compression: "none" }).send("large", { value: "x".repeat(300_000) });
  await kafka.close();
' "$source")

samsa produce clicks <<< $'oops\n{"page":"home"}'
samsa consume clicks --group billing --from-beginning --max-messages 1
samsa sql --dialect ksqldb -e "SET 'auto.offset.reset'='earliest';
  CREATE STREAM clicks (page STRING) WITH (KAFKA_TOPIC='clicks', VALUE_FORMAT='JSON');
  CREATE STREAM pages AS SELECT * FROM clicks;"
samsa produce trimmed <<< $'a\nb\nc\nd'
samsa consume trimmed --group connect-saved --from-beginning --max-messages 1
echo '{"version":1,"partitions":[{"topic":"trimmed","partition":0,"offset":3}]}' > offsets.json
samsa delete-records --offset-json-file offsets.json
samsa connect add saved file-sink topics=trimmed file=trimmed.txt
until [ "$(samsa health | grep -cE 'The (connector|query) ')" = 2 ]; do sleep 1; done

"$command" standby follow --from "$source" --topics clicks --bootstrap-server "$standby" &
until "$command" standby --bootstrap-server "$standby" | grep following; do sleep 1; done
kill $! && wait $! || true

# A backup writes its manifest last.
samsa backup backup
kill $(jobs -p) && wait
# `startNode` has the state of its servers beside its directory.
mkdir source-servers
cp --parents samsa-sql/*/problems.json source-servers
"$archive" source source-servers standby files backup/records >&3
